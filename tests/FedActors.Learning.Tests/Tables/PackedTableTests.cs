using System.Formats.Tar;
using System.IO.Compression;
using System.Text;
using FedActors.Core;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Tests.Datasets;

namespace FedActors.Learning.Tests.Tables;

/// <summary>Compressed files, archives, and files beyond the limits.</summary>
public sealed class PackedTableTests : IDisposable
{
    private static readonly byte[] Text = Encoding.UTF8.GetBytes("x,y\n" + string.Concat(Enumerable.Range(0, 50).Select(row => $"{row * row},{row % 2}\n")));

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    public static byte[] Gzip(byte[] contents, CompressionLevel level = CompressionLevel.Optimal)
    {
        var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, level))
        {
            gzip.Write(contents);
        }

        return packed.ToArray();
    }

    public static byte[] Tar(params (string Name, byte[] Contents)[] files)
    {
        var archive = new MemoryStream();
        using (var tar = new TarWriter(archive))
        {
            Array.ForEach(files, file => tar.WriteEntry(new PaxTarEntry(TarEntryType.RegularFile, file.Name) { DataStream = new MemoryStream(file.Contents) }));
        }

        return archive.ToArray();
    }

    [Theory]
    [InlineData(CompressionLevel.NoCompression)]
    [InlineData(CompressionLevel.Optimal)]
    public void A_gzip_file_is_refused_wherever_it_is_cut_before_the_end_of_its_checksum(CompressionLevel level)
    {
        byte[] whole = Gzip(Text, level);

        Assert.Equal(50, Open(whole).Profile.Rows);
        Assert.All(Enumerable.Range(2, whole.Length - 5), length => Assert.Contains("the gzip file is truncated", Refusal(whole[..length])));
    }

    [Fact]
    public void Joined_and_padded_gzip_files_are_read_whole_and_a_wrong_checksum_is_refused()
    {
        byte[] first = Gzip(Text[..100]), second = Gzip(Text[100..]);

        Assert.Equal(50, Open([.. first, .. second]).Profile.Rows);
        Assert.Equal(50, Open([.. first, .. second, 0, 0, 0]).Profile.Rows);
        Assert.Contains("is truncated", Refusal([.. first, .. second[..40]]));
        first[^6] ^= 1;
        Assert.Contains("is damaged", Refusal([.. first, .. second]));
    }

    [Fact]
    public void A_tar_archive_must_be_whole_and_hold_one_table()
    {
        byte[] one = Tar(("out/._a.csv", [0]), ("out/README.txt", [65]), ("out/a.csv", Text));

        Assert.Equal(["the table in the archive is out/a.csv"], Open(one).Profile.Notes);
        Assert.Contains("is truncated", Refusal(one[..(one.AsSpan().IndexOf(Text) + 100)]));
        Assert.Contains("a tar archive with several tables: \"a.csv\", \"b.csv\"", Refusal(Gzip(Tar(("a.csv", Text), ("b.csv", Text)))));
        Assert.Contains("another gzip file", Refusal(Tar(("a.csv.gz", Gzip(Text)))));
    }

    [Fact]
    public void A_decompression_bomb_is_refused_although_its_rows_are_valid()
    {
        byte[] member = Gzip(Encoding.UTF8.GetBytes(new StringBuilder().Insert(0, "0,0\n", 1 << 20).ToString()), CompressionLevel.SmallestSize);

        Assert.Contains("over 500 times its compressed size", Refusal([.. Enumerable.Repeat(member, 30).SelectMany(bytes => bytes)]));
    }

    [Theory]
    [InlineData(0, 'x', "more than 16,000,000 characters")]
    [InlineData(300, 'x', "more than 16,000,000 characters")]
    [InlineData(0, ',', "characters")]
    [InlineData(300, ',', "more than 1,000,000 fields")]
    public void A_line_beyond_the_limits_is_refused(int rowsBefore, char filler, string expected)
    {
        string text = string.Concat(Enumerable.Repeat("1,2\n", rowsBefore)) + new string(filler, 17_000_000);

        Assert.Contains(expected, Refusal(Encoding.UTF8.GetBytes(text)));
    }

    [Fact]
    public void Zero_bytes_are_no_text() => Assert.Contains("binary data", Refusal(new byte[5000]));

    private Table Open(byte[] bytes) => Table.Open(_directory.Write("table", bytes), new TableOptions());

    private string Refusal(byte[] bytes) => Assert.Throws<MalformedInputException>(() => Open(bytes)).Message;
}
