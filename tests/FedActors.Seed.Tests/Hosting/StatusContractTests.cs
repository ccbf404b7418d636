using System.Text.Json;
using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Lifecycle;
using FedActors.Core.Queries;
using FedActors.Core.Rounds;
using FedActors.Network.Admin;
using FedActors.Network.Server;
using FedActors.Reports.Views;
using FedActors.Seed.Membership;
using FedActors.Seed.State;
using FedActors.Seed.Tests.Page;

namespace FedActors.Seed.Tests.Hosting;

/// <summary>
/// Pins the status that programs and operators read. Golden/statuses.jsonl has the JSON after each of some seeded histories.
/// FEDACTORS_WRITE_GOLDEN=FOLDER regenerates it.
/// </summary>
public sealed class StatusContractTests
{
    private const int Histories = 100;

    private static readonly string[] Sites = ["a", "b", "c", "d"];

    private static readonly FederationOptions[] Runs =
    [
        Read("run { cohort = 4, members-min = 4 }"),
        Read("run { cohort = 4, members-min = 4, uploads-min = 4 }"),
        Read("run { cohort = 4, members-min = 4 }, aggregation.encryption = secagg, training.clip-norm = 1"),
        Read("run { cohort = 4, members-min = 1 }, privacy.mechanism = central"),
        Read("analysis.kind = describe, run.sites = [a, b, c, d]"),
        Read("analysis.kind = describe, run.members-min = 3, aggregation.encryption = none"),
        Read("model.kind = trees, data.label = y, run.sites = [a, b, c, d]"),
    ];

    [Fact]
    public void The_status_after_a_history_keeps_its_keys_and_sentences()
    {
        string[] found = [.. Enumerable.Range(0, Histories).Select(Play)];
        if (Environment.GetEnvironmentVariable("FEDACTORS_WRITE_GOLDEN") is { Length: > 0 } folder)
        {
            File.WriteAllLines(Path.Combine(folder, "statuses.jsonl"), found);
            return;
        }

        Assert.Equal(File.ReadAllLines(Path.Combine(AppContext.BaseDirectory, "Golden", "statuses.jsonl")), found);
    }

    private static FederationOptions Read(string settings) =>
        TabularSettings.Reader.ReadText($"name = trial, data.source = declared, {settings}", "run.conf");

    private static string Play(int seed)
    {
        var random = new Random(seed);
        FederationOptions options = Pick(random, Runs);
        using var state = new SeedState(() => new Instant(0), options);
        state.Lead("seed-1", "https://seed-1:7443", new Epoch(1));
        RunProgress run = state.Current;
        run.Resume(new Epoch(1), Pick(random, null, Records.Make(7, new Epoch(1), null)), RunWish.Run);
        run.Decisions = new SiteDecisions(new StoppedClock());
        if (options is StudyOptions && random.Next(2) == 0)
        {
            run.Fix(new QueryOptions([.. Enumerable.Range(0, 4).Select(site => new ClientId(site))], false) { Names = Sites });
        }

        for (int step = random.Next(1, 9); step > 0; step--)
        {
            Advance(run, options, random);
        }

        run.Record = random.Next(4) == 0 ? null : DrawRecord(options, random);
        if (run.Record?.End is { } end && random.Next(8) > 0)
        {
            run.End(new RunEnd(end.Reason, random.Next(2) * 7, default, "enough"));
        }

        NodeObjection[] objections = random.Next(6) == 0 ? [new(new ClientId(1), "b", "trial", "its model differs")] : [];
        RunStatus status = run.TakeSnapshot(objections, site => Sites[site.Value])!.RenderStatus();
        return $"[{JsonSerializer.Serialize(status with { Measured = null }, AdminJson.Default.RunStatus)},"
            + $"\"{status.DetailForSites}\"]";
    }

    private static void Advance(RunProgress run, FederationOptions options, Random random)
    {
        switch (random.Next(8))
        {
            case 0:
                run.Wait(DrawNotice(options, random));
                break;
            case 1:
                DeclineCause cause = Pick(random, DeclineCause.Busy, DeclineCause.Misfit);
                run.Decisions!.Hear(new(Pick(random, Sites), Pick(random, Enum.GetValues<Acceptance>()), cause, "no"));
                break;
            case 2:
                run.Hear(new RunEvent.WaitingForMembers(random.Next(4), random.Next(2, 6)));
                break;
            default:
                run.Hear(DrawEvent(random));
                break;
        }
    }

    private static RunEvent DrawEvent(Random random)
    {
        var (site, incarnation) = (new ClientId(random.Next(4)), new Incarnation(1));
        return Pick(
            random,
            new RunEvent.MemberJoined(site, incarnation, 3),
            new RunEvent.MemberLeft(site, incarnation, 2, "its session ended"),
            new RunEvent.MemberUnfit(site, incarnation, "it lacks memory"),
            new RunEvent.MemberEmpty(site, "it has no rows"),
            new RunEvent.WaitingForMembers(3, 4) { Missing = [site] },
            new RunEvent.WaitingForMembers(random.Next(1, 3), 4) { Served = [site] },
            new RunEvent.WaitingForAbove(new RoundNumber(3)),
            ScriptedRounds.Started(round: 8, sites: 4),
            new RunEvent.RoundFailed(new RoundNumber(8), 1, "too few updates arrived"),
            new RunEvent.RoundCommitted(Records.Make(8, new Epoch(1), null)),
            new RunEvent.JournalTrouble(new RoundNumber(8), "the disk is full"),
            new RunEvent.Paused(),
            new RunEvent.Resumed());
    }

    private static RunNotice DrawNotice(FederationOptions options, Random random) => Pick<RunNotice>(
        random,
        new RunNotice.TablesMissing(2, 4, IsQuorum: random.Next(2) == 0, Pick<string[]>(random, [], ["b lacks age"])),
        new RunNotice.DecisionsPending(3),
        new RunNotice.SitesMissing(Sites[..random.Next(1, 5)], 4, IsFixed: random.Next(2) == 0, options),
        new RunNotice.TooFewSites(Sites[..random.Next(3)], 4, Least: 2),
        new RunNotice.SitesNotCounted(["a"]),
        new RunNotice.SitesPrepare(2),
        new RunNotice.TablesDiffer("age is text at b"),
        new RunNotice.ColumnsAreAdded(),
        new RunNotice.ColumnsNotAdded("b has declined."),
        new RunNotice.Validating("fold 2"),
        new RunNotice.AggregatorRestarts("no memory"),
        new RunNotice.NothingAbove("it has no leader"),
        new RunNotice.SlowSites("b", TimeSpan.FromMinutes(3)));

    private static RunRecord DrawRecord(FederationOptions options, Random random)
    {
        WaitReason reason = Pick(random, [WaitReason.Sites, WaitReason.Sites, .. Enum.GetValues<WaitReason>()]);
        var wait = new LifecycleState.Waiting(reason, Sites[..random.Next(1, 3)]);
        LifecycleState.Ended end = LifecycleState.Ended.Of(Pick(random, Enum.GetValues<RunEndReason>()), "enough");
        SiteVerdict[] lost =
            [.. Sites[..random.Next(1, 3)].Select(site => new SiteVerdict(site, Acceptance.Declined, Text: "no"))];
        LifecycleState state = Pick<LifecycleState>(
            random,
            Pick<LifecycleState>(random, new LifecycleState.Queued(), new LifecycleState.Paused()),
            new LifecycleState.Running(RunStep.Train),
            wait,
            wait,
            end with { IsReplaced = random.Next(4) == 0 },
            LifecycleState.Ended.Of(RunEndReason.Failed) with
            {
                Outcome = Pick(random, RunOutcome.Declined, RunOutcome.Failed), Lost = lost, SitesLeft = random.Next(4),
            },
            LifecycleState.Ended.Of(RunEndReason.WaitExpired) with
            {
                Wait = wait, SitesLeft = random.Next(4), RefittedAs = Pick(random, null, null, null, "it's next"),
                RefitObstacle = Pick(random, null, "b has not consented."),
            });
        RunKind kind = options switch
        {
            TrainingOptions => RunKind.Training,
            { Model.Kind: ModelKind.Trees } => RunKind.Trees,
            _ => RunKind.Analysis,
        };
        return new RunRecord("trial", kind)
        {
            State = state, Owner = Pick(random, null, "olga"), SitesAtSubmission = 4, IsDeleted = random.Next(12) == 0,
        };
    }

    private static T Pick<T>(Random random, params T[] choices) => choices[random.Next(choices.Length)];

    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
