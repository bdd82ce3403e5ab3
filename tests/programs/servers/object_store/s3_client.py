"""Checks the object store with boto3, against the answers of Amazon's S3 API reference.

    s3_client.py ENDPOINT

The store must have one bucket, `photos`, which is empty. If the endpoint's host is a name, the bucket is also reached
as photos.HOST.
"""
import datetime
import hashlib
import io
import os
import sys
import time
import unittest
import urllib.request

import boto3
import botocore.config
import botocore.exceptions

ENDPOINT = sys.argv[1]
MIB = 1 << 20
os.environ["AWS_EC2_METADATA_DISABLED"] = "true"


def connect(style):
    config = botocore.config.Config(s3={"addressing_style": style}, retries={"max_attempts": 0}, proxies={})
    return boto3.client("s3", endpoint_url=ENDPOINT, region_name="us-east-1", aws_access_key_id="any",
                        aws_secret_access_key="any", config=config)


s3 = connect("path")


def etag(data):
    return f'"{hashlib.md5(data).hexdigest()}"'


def names(page):
    return [entry["Key"] for entry in page.get("Contents", [])] + [
        entry["Prefix"] for entry in page.get("CommonPrefixes", [])]


class Store(unittest.TestCase):
    def setUp(self):
        self.bucket = self._testMethodName.replace("_", "-")
        self.at = {"Bucket": self.bucket, "Key": "a"}
        s3.create_bucket(Bucket=self.bucket)

    def tearDown(self):
        for page in self.pages("list_objects_v2"):
            if page:
                s3.delete_objects(Bucket=self.bucket, Delete={"Objects": [{"Key": key} for key in page]})
        s3.delete_bucket(Bucket=self.bucket)

    def fails(self, status, code, operation, **arguments):
        with self.assertRaises(botocore.exceptions.ClientError) as caught:
            operation(**arguments)
        response = caught.exception.response
        self.assertEqual((response["ResponseMetadata"]["HTTPStatusCode"], response["Error"]["Code"]), (status, code))

    def fill(self, keys):
        for key in keys:
            s3.put_object(Bucket=self.bucket, Key=key)

    def read(self, **arguments):
        return s3.get_object(**{**self.at, **arguments})["Body"].read()

    def pages(self, operation, **arguments):
        return [names(page) for page in s3.get_paginator(operation).paginate(Bucket=self.bucket, **arguments)]

    def test_buckets(self):
        self.assertEqual([bucket["Name"] for bucket in s3.list_buckets()["Buckets"]], ["photos", self.bucket])
        s3.head_bucket(Bucket="photos")
        self.assertIsNone(s3.get_bucket_location(Bucket="photos")["LocationConstraint"])
        irish = {"Bucket": "irish", "CreateBucketConfiguration": {"LocationConstraint": "eu-west-1"}}
        s3.create_bucket(**irish)
        self.assertEqual(s3.get_bucket_location(Bucket="irish")["LocationConstraint"], "eu-west-1")
        self.fails(409, "BucketAlreadyOwnedByYou", s3.create_bucket, **irish)
        s3.delete_bucket(Bucket="irish")
        self.fails(404, "404", s3.head_bucket, Bucket="irish")
        self.fails(404, "NoSuchBucket", s3.list_objects_v2, Bucket="irish")
        self.fails(400, "InvalidBucketName", s3.create_bucket, Bucket="no_name")
        self.fill(["a"])
        self.fails(409, "BucketNotEmpty", s3.delete_bucket, Bucket=self.bucket)

    def test_addresses(self):
        connect("virtual").put_object(Bucket="photos", Key="a/b", Body=b"abc")
        url = s3.generate_presigned_url("get_object", {"Bucket": "photos", "Key": "a/b"})
        with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url) as response:
            self.assertEqual(response.read(), b"abc")

    def test_objects(self):
        put = s3.put_object(**self.at, Body=b"abc", ContentType="text/csv", Metadata={"by": "me"})
        head = s3.head_object(**self.at)
        self.assertEqual((put["ETag"], head["ETag"]), (etag(b"abc"), etag(b"abc")))
        self.assertEqual((head["ContentLength"], head["ContentType"], head["Metadata"]), (3, "text/csv", {"by": "me"}))
        self.assertEqual(s3.list_objects(Bucket=self.bucket)["Contents"][0]["LastModified"], head["LastModified"])
        self.fails(400, "BadDigest", s3.put_object, **self.at, Body=b"x", ContentMD5="1B2M2Y8AsgTpgAmY7PhCfg==")
        self.fails(400, "BadDigest", s3.put_object, **self.at, Body=b"x", ChecksumCRC32="AAAAAA==")
        self.assertEqual(self.read(), b"abc")
        s3.put_object(**self.at, Body=b"new", ChecksumAlgorithm="CRC32")
        self.assertEqual(self.read(), b"new")
        s3.delete_object(**self.at)
        s3.delete_object(**self.at)
        self.fails(404, "NoSuchKey", s3.get_object, **self.at)
        self.fails(404, "404", s3.head_object, **self.at)
        self.fails(400, "KeyTooLongError", s3.put_object, Bucket=self.bucket, Key="k" * 1025)

    def test_empty_object(self):
        s3.put_object(Bucket=self.bucket, Key="folder/", Body=b"")
        began = time.monotonic()
        s3.put_object(**self.at, Body=b"abc")
        self.assertLess(time.monotonic() - began, 5)

    def test_ranges_and_conditions(self):
        tag = s3.put_object(**self.at, Body=b"0123456789")["ETag"]
        self.assertEqual([self.read(Range=f"bytes={part}") for part in ("2-4", "8-", "-1", "7-99")],
                         [b"234", b"89", b"9", b"789"])
        self.fails(416, "InvalidRange", s3.get_object, **self.at, Range="bytes=10-")
        self.fails(412, "PreconditionFailed", s3.get_object, **self.at, IfMatch='"other"')
        self.fails(304, "304", s3.get_object, **self.at, IfNoneMatch=tag)
        modified = s3.head_object(**self.at, IfMatch=tag)["LastModified"]
        self.fails(304, "304", s3.get_object, **self.at, IfModifiedSince=modified)
        self.fails(412, "412", s3.head_object, **self.at, IfUnmodifiedSince=modified - datetime.timedelta(seconds=1))

    def test_copies(self):
        source = {"Bucket": self.bucket, "Key": "é +?&"}
        s3.put_object(**source, Body=b"abc", Metadata={"by": "me"})
        self.assertEqual(s3.copy_object(**self.at, CopySource=source)["CopyObjectResult"]["ETag"], etag(b"abc"))
        self.assertEqual(s3.head_object(**self.at)["Metadata"], {"by": "me"})
        self.fails(400, "InvalidRequest", s3.copy_object, **self.at, CopySource=self.at)
        self.fails(412, "PreconditionFailed", s3.copy_object, **self.at, CopySource=source, CopySourceIfMatch='"x"')
        s3.copy_object(**self.at, CopySource=self.at, MetadataDirective="REPLACE", Metadata={"by": "you"})
        self.assertEqual((self.read(), s3.head_object(**self.at)["Metadata"]), (b"abc", {"by": "you"}))

    def test_deleting_many(self):
        self.fill(["<a&b>", "c", "d"])
        result = s3.delete_objects(Bucket=self.bucket, Delete={"Objects": [{"Key": "<a&b>"}, {"Key": "missing"}]})
        self.assertEqual([entry["Key"] for entry in result["Deleted"]], ["<a&b>", "missing"])
        quiet = s3.delete_objects(Bucket=self.bucket, Delete={"Objects": [{"Key": "c"}], "Quiet": True})
        self.assertNotIn("Deleted", quiet)
        too_many = {"Objects": [{"Key": "d"}] * 1001}
        self.fails(400, "MalformedXML", s3.delete_objects, Bucket=self.bucket, Delete=too_many)
        self.assertEqual(self.pages("list_objects"), [["d"]])

    def test_lists(self):
        keys = ["a +%/1", "a +%/2", "b&<", "c/d/1", "c/e", "é"]
        self.fill(reversed(keys))
        for operation, after in (("list_objects", "Marker"), ("list_objects_v2", "StartAfter")):
            self.assertEqual(self.pages(operation, MaxKeys=3), [keys[:3], keys[3:]])
            self.assertEqual(self.pages(operation, MaxKeys=1, Delimiter="/"), [["a +%/"], ["b&<"], ["c/"], ["é"]])
            self.assertEqual(self.pages(operation, Prefix="c/", Delimiter="/"), [["c/e", "c/d/"]])
            self.assertEqual(self.pages(operation, MaxKeys=2, **{after: "b&<"}), [["c/d/1", "c/e"], ["é"]])
            self.assertEqual(self.pages(operation, Prefix="none"), [[]])
        self.assertEqual(s3.list_objects_v2(Bucket=self.bucket, Delimiter="/")["KeyCount"], 4)
        self.fails(400, "InvalidArgument", s3.list_objects_v2, Bucket=self.bucket, ContinuationToken="made up")

    def test_pages_of_a_thousand(self):
        keys = [f"{number:04}" for number in range(1001)]
        self.fill(keys)
        self.assertEqual(self.pages("list_objects"), [keys[:1000], keys[1000:]])
        self.assertEqual(self.pages("list_objects_v2", MaxKeys=5000), [keys[:1000], keys[1000:]])

    def test_multipart(self):
        upload = {**self.at, "UploadId": s3.create_multipart_upload(**self.at, ContentType="a/b")["UploadId"]}
        data = {1: b"x" * 5 * MIB, 2: b"small", 3: b"end"}
        tags = {number: s3.upload_part(**upload, PartNumber=number, Body=data[number])["ETag"] for number in data}

        def complete(numbers):
            parts = [{"PartNumber": number, "ETag": tags.get(number, '"none"')} for number in numbers]
            return s3.complete_multipart_upload(**upload, MultipartUpload={"Parts": parts})

        self.fails(400, "InvalidPart", complete, numbers=[1, 4])
        self.fails(400, "InvalidPartOrder", complete, numbers=[3, 1])
        self.fails(400, "EntityTooSmall", complete, numbers=[1, 2, 3])
        self.fails(404, "NoSuchKey", s3.get_object, **self.at)
        digests = hashlib.md5(data[1]).digest() + hashlib.md5(data[3]).digest()
        self.assertEqual(complete([1, 3])["ETag"], f'"{hashlib.md5(digests).hexdigest()}-2"')
        self.assertEqual(etag(self.read()), etag(data[1] + data[3]))
        self.assertEqual(s3.head_object(**self.at)["ContentType"], "a/b")
        self.fails(404, "NoSuchUpload", s3.abort_multipart_upload, **upload)

        upload["UploadId"] = s3.create_multipart_upload(**self.at)["UploadId"]
        s3.abort_multipart_upload(**upload)
        self.fails(404, "NoSuchUpload", s3.upload_part, **upload, PartNumber=1, Body=b"late")

    def test_managed_transfers(self):
        data, copy = bytes(range(256)) * (9 * MIB // 256), io.BytesIO()
        s3.upload_fileobj(io.BytesIO(data), self.bucket, "a")
        s3.download_fileobj(self.bucket, "a", copy)
        self.assertEqual(etag(copy.getvalue()), etag(data))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1], verbosity=2, warnings="ignore")
