using Contracts;
using FedActors.Configuration.Options;
using FedActors.Core.Clients;
using FedActors.Core.Identity;
using FedActors.Core.Rounds;
using FedActors.Core.Vectors;
using FedActors.Export.Receivers;

namespace FedActors.Export.Tests;

/// <summary>A fictitious run with two sites whose events are sent to exporters.</summary>
internal sealed class ToldRun(string salt = "")
{
    private readonly List<RoundRecord> _records = [];

    public IReadOnlyList<RoundRecord> Records => _records;

    /// <summary>Returns the run as a new leader passes it to the exporters.</summary>
    /// <param name="hasJournal">False for a simulation, whose rounds cannot be read again.</param>
    public ExportedRun Exported(bool hasJournal = true) => new()
    {
        Options = new TrainingOptions
        {
            Name = "trial",
            Run = new RunOptions { RunId = "trial", Seed = 1, RoundsMax = 100, CohortSize = 2 },
        },
        NameOf = client => $"site-{client.Value}",
        Read = (from, countMax) => hasJournal ? [.. _records.Skip(from - 1).Take(countMax)] : [],
        ReadsEveryRound = hasJournal,
    };

    /// <summary>Plans the next round, with one site.</summary>
    public RoundPlan Plan() => new()
    {
        Round = new RoundNumber(_records.Count + 1),
        Attempt = 1,
        Model = default,
        Slots = [new PlannedSlot(new ClientId(4), new Incarnation(1), 10)],
        UploadsWanted = 1,
        UploadsMin = 1,
        StartedAt = default,
        Deadline = new Instant(60_000_000),
        Scale = FixedPointScale.For(2, 1000, 10_000),
        Local = new LocalTraining(),
    };

    /// <summary>Commits a round.</summary>
    public RoundRecord Commit()
    {
        int round = _records.Count + 1;
        _records.Add(Contracts.Records.Make(round, new Epoch(1), _records.LastOrDefault(), salt, "trial") with { Metrics = new RoundMetrics(null, null, null, 1.0 / round, round / 100.0, 1) });
        return _records[^1];
    }

    /// <summary>Commits rounds and sends their events to the exporters.</summary>
    public void Tell(RunExports exports, int rounds)
    {
        for (int i = 0; i < rounds; i++)
        {
            var key = new TaskKey(new RoundNumber(_records.Count + 1), 1, 0);
            exports.Observe(new Instant(1_000_000), new RunEvent.ClientAsked(key, new ClientId(4)));
            exports.Observe(new Instant(3_500_000), new RunEvent.SlotEnded(key, new ClientId(4), SlotOutcome.Counted, null));
            exports.Observe(new Instant(4_000_000), new RunEvent.RoundCommitted(Commit()));
        }
    }
}
