using Contracts;

namespace FedActors.Node.Tests;

/// <summary>A ledger and the path to it are on the disk before its answer may leave.</summary>
public sealed class LedgerFlushTests : IDisposable
{
    private static readonly SiteLogEntry Answer =
        new(default, SiteLogEvent.Release, "sums", "") { Run = "first", Noise = ReleaseNoise.None };

    private readonly TemporaryDirectory _state = new();
    private readonly FaultyDisk _disk = new();

    private string[] Flushed => [.. _disk.Flushed.Select(path => Path.GetRelativePath(_state["."], path).Replace('\\', '/'))];

    public void Dispose() => _state.Dispose();

    [Fact]
    public void The_first_disclosure_is_flushed_like_every_later_one()
    {
        var ledger = new DisclosureLedger(_state["."], _disk);

        ledger.Record(Answer);
        ledger.Record(Answer with { Run = "second" });

        Assert.Equal(["disclosures.jsonl.tmp", ".", "disclosures.jsonl"], Flushed);
    }

    [Fact]
    public void A_disclosure_whose_flush_failed_is_refused_and_written_again()
    {
        var ledger = new DisclosureLedger(_state["."], _disk);
        _disk.FlushError = FaultyDisk.Failed;

        Assert.Throws<IOException>(() => ledger.Record(Answer));
        ledger.Record(Answer);

        Assert.Equal("first", Assert.Single(DisclosureLedger.ReadRecorded(_state["."])).Run);
    }

    [Fact]
    public void A_new_ledger_flushes_its_own_entry_and_those_of_its_new_folders()
    {
        JsonLines.Append(_disk, _state["a/b/ledger.jsonl"], SiteJson.Default.SiteLogEntry, Answer);
        JsonLines.Append(_disk, _state["a/b/ledger.jsonl"], SiteJson.Default.SiteLogEntry, Answer);

        Assert.Equal([".", "a", "a/b", "a/b/ledger.jsonl", "a/b/ledger.jsonl"], Flushed);
    }
}
