// The program of reader.pack. It fails if the file that its argument names begins with "no".
//   gcc -Os -static -nostdlib -fno-stack-protector -Wl,--build-id=none -s reader.c -o reader
static long Call(long number, long a, long b, long c) {
  long result;
  __asm__ volatile("syscall" : "=a"(result) : "a"(number), "D"(a), "S"(b), "d"(c) : "rcx", "r11", "memory");
  return result;
}

__attribute__((used)) static void Run(char** stack) {
  enum { kRead = 0, kWrite = 1, kOpen = 2, kExit = 231 };
  char text[16] = {0};
  Call(kWrite, 1, (long)text, Call(kRead, Call(kOpen, (long)stack[2], 0, 0), (long)text, sizeof text));
  Call(kExit, text[0] == 'n' && text[1] == 'o', 0, 0);
}

__asm__(".globl _start\n_start: mov %rsp, %rdi\n call Run");
