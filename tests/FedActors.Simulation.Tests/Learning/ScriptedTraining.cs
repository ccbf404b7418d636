using FedActors.Configuration.Sections;
using FedActors.Core.Identity;
using FedActors.Core.Payloads;
using FedActors.Core.Protocol;
using FedActors.Core.Rounds;
using FedActors.Core.Training;

namespace FedActors.Simulation.Tests.Learning;

/// <summary>
/// Feeds given losses to the controller. Every round gets a new controller and the last record as stored, as after a failover.
/// </summary>
internal sealed class ScriptedTraining(ModelFamily family = ModelFamily.Network, int? rounds = null, bool isMasked = false)
{
    private readonly RunOptions _options = RunSettings.Defaults with
    {
        RoundsMax = rounds ?? 1000,
        SelectsAll = true,
        Encryption = isMasked ? new() : null,
        Automatic = new(family, null)
        {
            ChoosesOptimizer = true, ChoosesServerRate = true, ChoosesLocalRate = true, ChoosesEnd = rounds is null,
        },
    };

    public Func<int, int[]?> ClassesAt { get; set; } = _ => null;

    /// <summary>Returns a site's loss with its own statistics, given the site and round; null if the model has none.</summary>
    public Func<int, int, double>? OwnLossAt { get; set; }

    public int[]? Excluded { get; set; }

    public int[] Consenting { get; init; } = [];

    /// <summary>The round of the finalist that the next round starts from; null if it starts from a new model.</summary>
    public int? Recalled => Last?.Control!.Evidence?.FindRecalledIn(Round)?.Round;

    public RoundRecord? Last { get; set; }

    public RoundPlan? Plan { get; private set; }

    public int Round => Last?.Round.Value ?? 0;

    public int? BestRound => Last!.Best?.Round.Value;

    public AutomaticPhase Phase => Last!.Control!.PhaseIn(Round);

    public bool HasEnded => Last is not null && CreateController().EndAfter(Last) is not null;

    /// <param name="lossAt">Returns a site's loss, given the site and the round.</param>
    /// <param name="silent">Sites that are asked, but do not deliver.</param>
    public ScriptedTraining Play(int count, int[] sites, Func<int, int, double> lossAt, params int[] silent)
    {
        for (int played = 0; played < count && !HasEnded; played++)
        {
            PlayRound(Round + 1, sites, lossAt, silent);
        }

        return this;
    }

    /// <summary>Commits a round that adds a category, and widens the best model.</summary>
    public ScriptedTraining Grow()
    {
        var round = new RoundNumber(Round + 1);
        Last = Last! with
        {
            Round = round, Added = [new("laser", round.Value, "line")], Best = Last.Best! with { Round = round },
            Control = CreateController().CatchUpAfterGrowth(Last.Control!, round.Value),
        };
        return this;
    }

    private TrainingController CreateController() => new(_options, _ => true, Describe, new(_options, _ => 0));

    private Capabilities Describe(ClientId site) =>
        new(1, 0, []) { Classes = ClassesAt(site.Value), PermitsOwnSums = Consenting.Contains(site.Value) };

    private void PlayRound(int round, int[] sites, Func<int, int, double> lossAt, int[] silent)
    {
        RoundRecord record = Contracts.Records.Make(round, new Epoch(1), Last) with
        {
            Added = Last?.Added,
            Accepted = [.. sites.Select((site, slot) =>
                new AcceptedUpdate(new(new(round), 1, slot), new(site), new(1), 100, 100, default))],
        };
        var asked = new RoundPlan
        {
            Round = record.Round, Attempt = 1, Model = record.Model, UploadsWanted = 1, UploadsMin = 1, Local = _options.Local,
            Slots = [.. sites.Concat(silent).Select(site => new PlannedSlot(new(site), new(1), 100))],
            StartedAt = default, Deadline = default, Scale = default!,
        };
        TrainingController controller = CreateController();
        Plan = controller.Plan(asked, Last?.Control is { } control ? control with { Excluded = Excluded } : null);
        int[] reporting = [.. sites.Except(Excluded ?? [])];
        ValidationSum[] Report(Func<int, int, double> loss)
        {
            ValidationSum Add(params int[] some) => new(some, some.Sum(site => 100 * loss(site, round)), 100 * some.Length, 0);
            return isMasked ? [Add(reporting)] : [.. reporting.Select(site => Add(site))];
        }

        var parts = new ValidationParts(Report(lossAt), Plan.Local.Automatic!.ComparesStatistics ? Report(OwnLossAt!) : []);
        var result = new CloseResult(record.NextModel, default, 0, null) { HasStatistics = OwnLossAt is not null };
        record = controller.Decide(record, Plan, Last?.Best, parts, result);
        Last = RoundRecordJson.Read(record.ToJson(), "test");
    }
}
