using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Core.Leadership;
using FedActors.Core.Rounds;
using FedActors.Core.Training;
using FedActors.Daemon.Logging;
using FedActors.Hocon;
using FedActors.Network.Admin;
using FedActors.Network.Wire;
using FedActors.Seed.Hosting;
using FedActors.Seed.Registration;
using FedActors.Seed.Operations;
using FedActors.Seed.State;
using FedActors.Seed.Tests.Operations;
using FedActors.Storage;
using FedActors.Storage.Opening;
using Shared;

namespace FedActors.Seed.Tests.Hosting;

/// <summary>Tests the operator's messages and options after sites have left permanently.</summary>
public sealed class FewerSitesTests : IDisposable
{
    private const string AsReleased = "training.automatic = false, compression.automatic = false, data.split = stable";

    private const string Masked = "aggregation.encryption = secagg, training.clip-norm = 1";

    private readonly TestFederation _federation = new();
    private readonly HostLog _log = new(new LogOptions(), TextWriter.Null, TimeProvider.System);
    private readonly StoreConnection _store;

    public FewerSitesTests()
    {
        _federation.Seed();
        var address = new StoreAddress.Sqlite(Path.Combine(_federation.Path, "store"));
        _store = new StoreConnection($"{address}", () => StoreFactory.Open(address, new StoreOptions()), _log, TimeProvider.System);
        Assert.True(_store.TryOpen());
    }

    public void Dispose()
    {
        _store.Dispose();
        _log.Dispose();
        _federation.Dispose();
    }

    [Theory]
    [InlineData("", 5, "`fedactors resume --run RUN --members-min 5`")]
    [InlineData("run.uploads-min = 6", 5, "`fedactors resume --run RUN --members-min 5 --uploads-min 5`")]
    [InlineData(Masked, 5, "`fedactors resume --run RUN --members-min 5`")]
    [InlineData(Masked, 1, "secure aggregation (aggregation.encryption) requires")]
    [InlineData($"{Masked}, run.uploads-min = 6", 5, "start a new run")]
    [InlineData("aggregation.rule = krum", 4, "aggregation.rule = krum needs 5 updates")]
    public void Status_names_who_has_left_and_how_the_others_can_continue(string settings, int staying, string advice)
    {
        using var state = new SeedState(() => new Instant(0), Seed(settings).Federation);
        state.Lead("seed-1", "https://seed-1:7443", new Epoch(1));
        state.Current.Resume(new Epoch(1), null, RunWish.Run);
        state.Current.Hear(new RunEvent.MemberLeft(new ClientId(5), new Incarnation(1), staying, "its session ended"));
        state.Current.Hear(new RunEvent.WaitingForMembers(staying, 6));
        RunStatus run = state.Current.TakeSnapshot([], _ => "bremen")!.RenderStatus();
        Assert.EndsWith("bremen has left", run.Detail);
        Assert.Contains(advice.Replace("RUN", Records.Run, StringComparison.Ordinal), run.Next);
        Assert.DoesNotContain("bremen", run.DetailForSites);
    }

    [Theory]
    [InlineData("run.uploads-min = 6", 5, null, "add --uploads-min 5")]
    [InlineData($"{Masked}, run.uploads-min = 6", 5, 5, "aggregation.encryption gives the sites")]
    [InlineData("privacy.mechanism = central, run.uploads-min = 6", 5, 5, "privacy.mechanism gives the sites")]
    [InlineData(Masked, 1, null, "secure aggregation (aggregation.encryption) requires")]
    [InlineData("aggregation.rule = krum", 4, 4, "needs 5 updates")]
    [InlineData("", null, 7, "at most 6 updates")]
    [InlineData("", 0, null, "at least 1 site")]
    public async Task A_change_that_would_weaken_a_promise_or_have_no_effect_is_refused(string settings, int? members, int? uploads, string reason)
    {
        (bool exists, Problem? problem) = await View(Seed(settings)).ResumeAsync(Records.Run, new Steering(members, uploads), "olga");
        Assert.True(exists);
        Assert.Contains(reason, problem?.Detail);
        Assert.Equal(Steering.None, _store.Store.Steering.Of(Records.Run));
    }

    [Fact]
    public async Task A_change_is_kept_in_the_store_even_while_the_run_waits_for_its_first_sites()
    {
        SeedView view = View(Seed("run.uploads-min = 6"));
        await view.ResumeAsync(Records.Run, new Steering(5, 4), "olga");
        (_, Problem? problem) = await view.ResumeAsync(Records.Run, new Steering(4, null), "olga");
        Assert.Null(problem);
        Assert.Equal(new Steering(4, 4), _store.Store.Steering.Of(Records.Run));
        Assert.False((await view.ResumeAsync("other", new Steering(4, null), "olga")).Exists);
    }

    [Fact]
    public void A_run_that_is_started_while_the_first_waits_for_its_sites_comes_after_it()
    {
        View(Seed("")).Start("name = second, data.source = declared", "olga", out _);
        Assert.Equal([Records.Run, "second"], _store.Store.Records.Active().Select(run => run.Name));
    }

    [Fact]
    public void A_restart_with_a_lower_members_min_keeps_the_identity_of_the_run()
    {
        FederationOptions begun = Begin(Seed("").Federation);
        Assert.Equal(begun.Configuration, BegunRun.Resume(Seed("run.members-min = 2"), _store.Store, _log).Federation.Configuration);
        Assert.Equal(new Steering(2, null), _store.Store.Steering.Of(Records.Run));
    }

    [Fact]
    public void A_begun_run_keeps_asking_its_sites_for_the_split_that_it_began_with()
    {
        Begin(Seed("data.split = shuffled").Federation);
        Assert.True(BegunRun.Resume(Seed(""), _store.Store, _log).Federation.Data.RequestForSites.Shuffled);
    }

    [Fact]
    public void A_run_that_began_under_the_defaults_of_an_earlier_release_keeps_them()
    {
        const string Table = "data { source = csv, csv { file = a.csv, label = y } }";
        FederationOptions begun = Begin(Seed($"{Table}, {AsReleased}, training.epochs = 1, run.rounds = 20").Federation);
        FederationOptions resumed = BegunRun.Resume(Seed(Table), _store.Store, _log).Federation;
        Assert.Equal((begun.Configuration, 20), (resumed.Configuration, resumed.Run.RoundsMax));
    }

    [Fact]
    public void A_run_that_began_without_masks_and_automatic_training_continues_without_them()
    {
        const string OnSites = "data.source = declared";
        FederationOptions begun = Begin(Seed($"{OnSites}, {AsReleased}, aggregation.encryption = none").Federation);

        FederationOptions resumed = BegunRun.Resume(Seed(OnSites), _store.Store, _log).Federation;

        Assert.True(Seed(OnSites).Federation is { IsAutomatic: true, Run.HidesUpdates: true });
        Assert.Equal(begun.Configuration, resumed.Configuration);
        Assert.Equal((false, false, begun.Data.Split), (resumed.IsAutomatic, resumed.Run.HidesUpdates, resumed.Data.Split));
    }

    [Theory]
    [InlineData("", "run.members-min = 2, training.batch-size = 3")]
    [InlineData($"{Masked}, run.uploads-min = 6", "run.members-min = 5, run.uploads-min = 5")]
    public void A_restart_with_any_other_change_is_still_another_run(string settings, string change)
    {
        FederationOptions begun = Begin(Seed(settings).Federation);
        Assert.NotEqual(begun.Configuration, BegunRun.Resume(Seed($"{settings}\n{change}"), _store.Store, _log).Federation.Configuration);
        Assert.Equal(Steering.None, _store.Store.Steering.Of(Records.Run));
    }

    private static SeedOptions Seed(string settings) => TabularSettings.Reader.ReadSeed(new ConfigSection(HoconDocument.ParseText(
        $"name = \"{Records.Run}\", data.source = declared, run {{ cohort = 6, members-min = 6 }}\n{settings}", "seed.conf")));

    private SeedView View(SeedOptions options) => new(
        options, new SeedState(() => new Instant(0), options.Federation), _store, _federation.Load("seed-1"), _log,
        TimeProvider.System, TableKinds.Steps, TableKinds.Operations)
    {
        OwnRun = options.Federation,
    };

    /// <summary>Puts the run into the store with one committed round.</summary>
    private FederationOptions Begin(FederationOptions run)
    {
        var seed = new SeedIncarnation("seed-1", Guid.NewGuid());
        FederationStore store = _store.Store;
        Epoch epoch = store.Lease.Claim(new LeaseClaim(seed, "https://seed-1:7443", TimeSpan.FromHours(1))).Epoch;
        store.Runs.Open(new RegisteredRun(run.Name, run.Configuration, EffectiveConfiguration.Json(run), Sha256Digest.Of("model"u8), RunWish.Run, default));
        Assert.Equal(CommitOutcome.Committed, store.OpenJournal(seed).Append(Records.Make(1, epoch, null)));
        return run;
    }
}
