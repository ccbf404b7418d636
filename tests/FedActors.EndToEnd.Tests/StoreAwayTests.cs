using Contracts.Postgres;
using Shared;

namespace FedActors.EndToEnd.Tests;

/// <summary>Tests a temporary store outage. Seed nodes must report it, stop making decisions, and resume automatically.</summary>
public sealed class StoreAwayTests
{
    private static readonly TimeSpan Away = TimeSpan.FromSeconds(5);

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Seeds_say_which_store_is_away_and_recover_by_themselves(bool isRefusing)
    {
        PostgresServer.Require();
        await using var line = new FaultyProxy(PostgresServer.Shared.Port);
        using var six = new SixNodes(PostgresServer.Shared, storePort: line.Port);
        six.Start(processes: 0);
        int mark = six.Log.Count;
        TimeSpan at = six.Log.Elapsed;
        Site leader = six.SeedAt(six.UntilLed());
        six.Log.Note($"test: the store is {(isRefusing ? "gone" : "silent")}");
        (line.IsRefusing, line.IsSilent) = (isRefusing, !isRefusing);
        if (isRefusing)
        {
            line.CutAll();
        }

        for (int seed = 1; seed <= SixNodes.Seeds; seed++)
        {
            string sentence = six.SeedAt(seed).Await("store-lost", after: mark).Sentence;
            Assert.Contains($"@127.0.0.1:{line.Port}/", sentence, StringComparison.Ordinal);
            Assert.Contains("No round is committed until the store is available again", sentence, StringComparison.Ordinal);
        }

        leader.Await("stepped-down", after: mark);
        TimeSpan rest = Away - (six.Log.Elapsed - at);
        await Task.Delay(rest > TimeSpan.Zero ? rest : TimeSpan.Zero, TestContext.Current.CancellationToken);
        int back = six.Log.Count;
        TimeSpan backAt = six.Log.Elapsed;
        six.Log.Note("test: the store is back");
        (line.IsRefusing, line.IsSilent) = (false, false);
        if (!isRefusing)
        {
            // The proxy has discarded bytes on these connections, so they cannot recover.
            line.CutAll();
        }

        for (int seed = 1; seed <= SixNodes.Seeds; seed++)
        {
            six.SeedAt(seed).Await("store-back", after: back);
        }

        SaidLine round = six.Log.Until("a round is committed", said => said.Event == "round", back);
        six.Log.Note($"test: the next round {(round.At - backAt).TotalSeconds:0.00} s after the store was back");
        six.UntilRound(round.Int("round") + 3, back);
        (int rounds, string model) = six.Finish();
        six.Check(rounds, model);
    }
}
