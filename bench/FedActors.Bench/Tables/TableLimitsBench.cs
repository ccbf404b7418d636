using System.Diagnostics;
using System.IO.Compression;
using System.Text;
using FedActors.Bench.Harness;
using FedActors.Core;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;

namespace FedActors.Bench.Tables;

/// <summary>
/// Measures the time and memory needed to reject a file that exceeds the limits. Each part has its own process and peak memory.
/// </summary>
internal static class TableLimitsBench
{
    private const int BlockBytes = 4_000_000;

    public static void ZeroBytes(BenchReport report) => Measure(report, "a gzip file of 2 GB of zero bytes", 0, Gzip(Block("\0")), 500);

    public static void ZeroRows(BenchReport report) => Measure(report, "a gzip file of 2 GB of rows \"0,0\"", 0, Gzip(Block("0,0\n")), 500);

    public static void FirstLine(BenchReport report) => Measure(report, "a first line of 200 MB", 0, Block("x"), 50);

    public static void LaterLine(BenchReport report) => Measure(report, "a line of 200 MB after 1,000 rows", 1000, Block("x"), 50);

    public static void ManyFields(BenchReport report) => Measure(report, "a line of 100 million fields after 1,000 rows", 1000, Block("1,"), 50);

    private static byte[] Block(string pattern)
    {
        byte[] bytes = Encoding.ASCII.GetBytes(pattern), block = new byte[BlockBytes];
        for (int i = 0; i < block.Length; i++)
        {
            block[i] = bytes[i % bytes.Length];
        }

        return block;
    }

    /// <summary>A gzip file may consist of many members, so one is compressed and then repeated.</summary>
    private static byte[] Gzip(byte[] block)
    {
        var packed = new MemoryStream();
        using (var gzip = new GZipStream(packed, CompressionLevel.SmallestSize))
        {
            gzip.Write(block);
        }

        return packed.ToArray();
    }

    private static void Measure(BenchReport report, string what, int rowsBefore, byte[] block, int blocks)
    {
        string path = Path.GetTempFileName();
        try
        {
            using (FileStream file = File.Create(path))
            {
                file.Write(Encoding.ASCII.GetBytes(string.Concat(Enumerable.Range(0, rowsBefore).Select(row => $"{row},{row % 2}\n"))));
                for (int i = 0; i < blocks; i++)
                {
                    file.Write(block);
                }
            }

            report.Ours($"{what}: refused after", SecondsToRefuse(path), "s", atMost: 5);
            report.Ours($"{what}: peak memory of the process", Process.GetCurrentProcess().PeakWorkingSet64 / 1e6, "MB", atMost: 300);
        }
        finally
        {
            File.Delete(path);
        }
    }

    /// <summary>Returns the seconds until the file is rejected, or null if it is accepted.</summary>
    private static double? SecondsToRefuse(string path)
    {
        long begin = Stopwatch.GetTimestamp();
        try
        {
            Table.Open(path, new TableOptions(), isReadNext: true);
            return null;
        }
        catch (MalformedInputException)
        {
            return Stopwatch.GetElapsedTime(begin).TotalSeconds;
        }
    }
}
