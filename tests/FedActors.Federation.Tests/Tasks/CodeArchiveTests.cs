using System.Formats.Tar;
using System.Text;
using Contracts;
using FedActors.Configuration.Options;
using FedActors.Core;
using FedActors.Core.Identity;
using FedActors.Federation.Code;

namespace FedActors.Federation.Tests.Tasks;

public sealed class CodeArchiveTests : IDisposable
{
    private static readonly CodeEntry Entry = new(ModelKind.Python, "train.py");
    private static readonly CodeFile Script = new("train.py", "import fedactors\n"u8.ToArray());
    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void The_digest_of_given_files_never_changes_because_approvals_name_it() =>
        Assert.Equal("e85d65114a56", CodeArchive.Of(Entry, [Script]).Digest.Short);

    [Fact]
    public void Seeded_files_give_one_digest_in_any_order_and_extract_as_with_tar()
    {
        for (int seed = 0; seed < 20; seed++)
        {
            var random = new Random(seed);
            string[] folders = ["", "größe/", "a b/c/", $"{new string('d', 120)}/"];
            CodeFile[] files = [Script, .. Enumerable.Range(0, random.Next(8)).Select(at => new CodeFile(
                $"{folders[random.Next(4)]}{at}.bin", random.GetItems<byte>([0, 10, 200], random.Next(3) * (511 + at))))];
            var code = CodeArchive.Of(Entry, files);
            random.Shuffle(files);
            Assert.Equal(code.Digest, CodeArchive.Of(Entry, files).Digest);

            File.WriteAllBytes(_directory["code.tar"], code.Bytes.Span);
            CodeArchive.Open(_directory["code.tar"], code.Digest).ExtractTo(_directory[$"own-{seed}"]);
            string other = Directory.CreateDirectory(_directory[$"tar-{seed}"]).FullName;
            OwnAssembly.Said("tar", "-xf", _directory["code.tar"], "-C", other);
            Assert.All(files, file => Assert.All(
                [other, _directory[$"own-{seed}"]],
                folder => Assert.Equal(file.Content.ToArray(), File.ReadAllBytes(Path.Combine(folder, file.Name)))));
        }
    }

    [Theory]
    [InlineData("../out.py", "not a plain path")]
    [InlineData("a/../../out.py", "not a plain path")]
    [InlineData("/out.py", "not a plain path")]
    [InlineData(@"..\out.py", "not every system")]
    [InlineData("C:out.py", "not every system")]
    [InlineData("a\e[2J.py", @"a\u001B[2J.py")]
    [InlineData("a\u202Eyp.txt", "not every system")]
    [InlineData("NUL.py", "not every system")]
    [InlineData("__pycache__/train.cpython-311.pyc", "Python's cache")]
    [InlineData("TRAIN.py", "occurs twice")]
    [InlineData("Train.py/a.py", "a file and a folder")]
    [InlineData("z.py", "out of order")]
    public void An_unsafe_name_is_refused(string name, string reason) =>
        Assert.Contains(reason, Refusal(Tar(new UstarTarEntry(TarEntryType.RegularFile, name))));

    [Fact]
    public void Anything_but_a_regular_file_is_refused()
    {
        TarEntry[] others =
        [
            new UstarTarEntry(TarEntryType.SymbolicLink, "a") { LinkName = "train.py" },
            new UstarTarEntry(TarEntryType.HardLink, "a") { LinkName = "train.py" },
            new UstarTarEntry(TarEntryType.Fifo, "a"), new UstarTarEntry(TarEntryType.Directory, "a"),
            new PaxTarEntry(TarEntryType.RegularFile, "a"), new GnuTarEntry(TarEntryType.RegularFile, new string('a', 200)),
        ];
        Assert.All(others, entry => Assert.Contains("regular files", Refusal(Tar(entry))));
    }

    [Fact]
    public void A_wrong_digest_too_many_files_and_too_many_bytes_are_refused()
    {
        static byte[] Of(int count) => Tar([.. Enumerable.Range(0, count - 2)
            .Select(at => new UstarTarEntry(TarEntryType.RegularFile, $"{at:0000}"))]);
        using FileStream large = File.Create(_directory["large.tar"]);
        large.SetLength(CodeArchive.BytesMax + 1L);

        Assert.Equal(CodeArchive.FilesMax, CodeArchive.Read(Of(CodeArchive.FilesMax), null).Files.Count);
        Assert.Contains("more than 1000 files", Refusal(Of(CodeArchive.FilesMax + 1)));
        Assert.Contains("was named", Refusal(Tar(), Script.Digest));
        Assert.Contains("256 MiB", Assert.Throws<MalformedInputException>(() => CodeArchive.Read(large, null)).Message);
        Assert.Throws<MalformedInputException>(() => CodeArchive.Of(Entry with { File = "../train.py" }, [Script]));
    }

    [Fact]
    public void Seeded_damage_gives_a_refusal_or_safe_files()
    {
        var random = new Random(1);
        for (int trial = 0; trial < 3000; trial++)
        {
            byte[] bytes = Tar(new UstarTarEntry(TarEntryType.RegularFile, "a/b"));
            for (int changes = random.Next(1, 4); changes > 0; changes--)
            {
                bytes[(512 * random.Next(4)) + random.Next(270)] = random.GetItems<byte>([0, 46, 47, 55, 128, 255], 1)[0];
            }

            // With a valid checksum, the damage reaches the fields behind that check.
            bytes.AsSpan(148, 8).Fill(32);
            string sum = Convert.ToString(bytes[..512].Sum(each => each), 8).PadLeft(6, '0');
            Encoding.ASCII.GetBytes($"{sum}\0").CopyTo(bytes, 148);
            Exception? error = Record.Exception(() => Assert.All(
                CodeArchive.Read(trial % 5 == 0 ? bytes[..random.Next(bytes.Length)] : bytes, null).Files,
                file => Assert.StartsWith(_directory["in"], Path.GetFullPath(file.Name, _directory["in"]))));
            Assert.True(error is null or MalformedInputException, $"trial {trial}: {error}");
        }
    }

    [Theory]
    [InlineData("# -*- coding: utf-8 -*-\nx = 'é'", true)]
    [InlineData("#!/bin/python\n# coding: utf-7\n", false)]
    [InlineData("a\0b", false)]
    public void Only_text_that_Python_reads_as_shown_is_readable(string content, bool isText) =>
        Assert.Equal(isText, new CodeFile("a.py", Encoding.UTF8.GetBytes(content)).Text is not null);

    private static string Refusal(byte[] bytes, Sha256Digest? digest = null) =>
        Assert.Throws<MalformedInputException>(() => CodeArchive.Read(bytes, digest)).Message;

    /// <summary>Returns the given entries, followed by a valid archive.</summary>
    private static byte[] Tar(params TarEntry[] first)
    {
        using var bytes = new MemoryStream();
        using var writer = new TarWriter(bytes, leaveOpen: true);
        Array.ForEach(first, writer.WriteEntry);
        return [.. bytes.ToArray(), .. CodeArchive.Of(Entry, [Script]).Bytes.Span];
    }
}
