/* No loader relocates a vDSO. So it is one read-only segment, in which offsets equal addresses. */
PHDRS {
  image PT_LOAD FILEHDR PHDRS FLAGS(5);
  dynamic PT_DYNAMIC FLAGS(4);
}

SECTIONS {
  . = SIZEOF_HEADERS;
  .dynamic : { *(.dynamic) } :image :dynamic
  .text : { *(.text .text.* .rodata .rodata.*) } :image
  /DISCARD/ : { *(.comment .note.* .eh_frame) }
}

VERSION {
  LINUX_2.6 {
    global: __vdso_clock_gettime; __vdso_gettimeofday; __vdso_time; __vdso_getcpu;
    local: *;
  };
}
