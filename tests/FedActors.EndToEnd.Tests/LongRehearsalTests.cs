using System.Globalization;
using Contracts.Postgres;

namespace FedActors.EndToEnd.Tests;

/// <summary>
/// Injects random faults into the leader, standbys, nodes, database and connections, then repairs everything. The run must end
/// with the same model as a run without faults. FEDACTORS_REHEARSAL_SECONDS sets the duration, and FEDACTORS_REHEARSAL_SEED
/// reproduces a sequence of faults.
/// </summary>
public sealed class LongRehearsalTests
{
    private const int SecondsUsual = 30;

    [Fact]
    public void A_cluster_that_is_hurt_all_over_loses_nothing_and_ends_with_the_right_model()
    {
        PostgresServer.Require();
        int seconds = Setting("FEDACTORS_REHEARSAL_SECONDS") ?? SecondsUsual, seed = Setting("FEDACTORS_REHEARSAL_SEED") ?? Random.Shared.Next();
        using var database = new PostgresServer();
        using var six = new SixNodes(database, isProxied: true, nodesDie: true);
        six.Log.Note($"test: FEDACTORS_REHEARSAL_SEED={seed} FEDACTORS_REHEARSAL_SECONDS={seconds}");
        six.Start(processes: SixNodes.Seeds);
        var rehearsal = new Rehearsal(six, database, seed);
        rehearsal.Run(TimeSpan.FromSeconds(seconds));

        TimeSpan repaired = six.Log.Elapsed;
        int mark = six.Log.Count;
        six.UntilRound(six.LastRound() + 5, mark);
        SaidLine first = six.Log.Until("a round is committed", line => line.Event == "round", mark);
        (int rounds, string model) = six.Finish();
        int epochs = six.Log.All(line => line.Event == "leads").Max(line => line.Int("epoch"));
        string summary = string.Create(CultureInfo.InvariantCulture,
            $"{rehearsal}; {rounds} rounds, {epochs} epochs, the first round {(first.At - repaired).TotalSeconds:0.0} s after the repair");
        six.Log.Note($"test: {summary}");
        six.Check(rounds, model);
        Assert.Empty(Verdict.TrainedTwiceInOneLife(six.Log));
        TestContext.Current.SendDiagnosticMessage(summary);
    }

    private static int? Setting(string name) =>
        Environment.GetEnvironmentVariable(name) is { Length: > 0 } text ? int.Parse(text, CultureInfo.InvariantCulture) : null;
}
