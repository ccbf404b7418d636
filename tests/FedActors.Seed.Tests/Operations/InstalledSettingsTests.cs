using System.Diagnostics.CodeAnalysis;
using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Core.Lifecycle;
using FedActors.Core.Rounds;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using FedActors.Seed.Registration;
using FedActors.Storage;
using FedActors.Storage.Opening;

namespace FedActors.Seed.Tests.Operations;

/// <summary>A process reads the settings and the kinds of run that it has installed, and refuses all others by name.</summary>
public sealed class InstalledSettingsTests : IDisposable
{
    private const string Network = "name = plain, model.kind = mlp, data { source = blobs, centres = 3 }, run.rounds = 4";
    private const string Node = "node.seeds = [\"https://127.0.0.1:23000\"]";

    private static readonly FederationReader WithPolls = FederationReader.Plain.With(new PollSettings());

    private readonly TemporaryDirectory _directory = new();
    private readonly FederationStore _store;

    public InstalledSettingsTests() =>
        _store = StoreFactory.Open(new StoreAddress.Sqlite(_directory["store"]), new StoreOptions());

    public void Dispose()
    {
        _store.Dispose();
        _directory.Dispose();
    }

    [Fact]
    public void A_seed_node_and_a_node_read_the_same_network_with_and_without_the_module()
    {
        Assert.Equal(ReadBoth(TabularSettings.Reader), ReadBoth(FederationReader.Plain));

        static string[] ReadBoth(FederationReader reader)
        {
            FederationOptions[] both =
                [reader.ReadSeed(Parse(Network)).Federation, reader.ReadNode(Parse($"{Network}, {Node}")).Federation];
            return [.. both.Select(options => $"{options.Configuration} {EffectiveConfiguration.Json(options)}")];
        }
    }

    [Theory]
    [InlineData("analyses.table { kind = describe }", "analyses")]
    [InlineData("analysis.kind = describe", "analysis")]
    [InlineData("person-privacy.epsilon = 1", "person-privacy")]
    [InlineData("validation.folds = 3", "validation")]
    [InlineData("model.kind = trees", "model.kind: found trees")]
    [InlineData("model.kind = auto", "model.kind: found auto")]
    [InlineData("poll.voters = 3", "poll")]
    public void Without_the_module_a_run_of_another_kind_is_refused_by_name(string settings, string named)
    {
        string run = $"data.source = declared, {settings}";

        Assert.Contains($": {named}", Assert.Throws<HoconException>(() => FederationReader.Plain.ReadSeed(Parse(run))).Message);
        Assert.Contains($": {named}", Assert.Throws<MalformedInputException>(() => Submit(FederationReader.Plain, run)).Message);
    }

    [Fact]
    public void Without_the_module_a_node_refuses_a_policy_that_nothing_would_enforce() => Assert.Equal(
        "node.policy",
        Assert.Throws<HoconException>(
            () => FederationReader.Plain.ReadNode(Parse($"{Network}, {Node}, node.policy.approval = manual"))).Path);

    [Fact]
    public void An_added_kind_is_stored_and_read_again_with_its_own_settings()
    {
        FederationOptions started = Submit(WithPolls, "name = vote, data.source = none, model.kind = none, poll.voters = 7");
        RegisteredRun stored = StartedRuns.Registration(started);

        FederationOptions led = StartedRuns.ReadToLead(_store, stored, WithPolls.ReadSeed(Parse("")).Federation);

        Assert.Equal(7, Assert.IsType<PollOptions>(led).Voters);
        Assert.Equal(stored.Configuration, led.Configuration);
        Assert.NotEqual(stored.Configuration, (((PollOptions)led) with { Voters = 8 }).Configuration);
        Assert.Contains(
            ": poll: ",
            Assert.Throws<MalformedInputException>(() => StartedRuns.OptionsOf(TabularSettings.Reader, _store, stored)).Message);
    }

    [Fact]
    public void An_added_kind_leaves_the_other_runs_as_they_are() => Assert.Equal(
        EffectiveConfiguration.Json(FederationReader.Plain.ReadAlone(Parse(Network))),
        EffectiveConfiguration.Json(WithPolls.ReadAlone(Parse(Network))));

    private static ConfigSection Parse(string text) => ConfigurationLoader.Parse(text, "run.conf", []);

    private FederationOptions Submit(FederationReader reader, string settings) =>
        StartedRuns.Check(reader, _store.Blobs, settings, "olga");

    private sealed record PollOptions : FederationOptions
    {
        [SetsRequiredMembers]
        public PollOptions(FederationOptions shared)
            : base(shared)
        {
        }

        public int Voters { get; init; } = 1;

        public override RunKind Kind => RunKind.Analysis;
    }

    private sealed class PollSettings : IKindSettings
    {
        private const string Name = "poll";

        private static readonly PollOptions Usual = new(FederationSettings.Defaults);

        private static readonly SettingSection<PollOptions> Own = new SettingSection<PollOptions>().Section(
            Name, new SettingSection<PollOptions>().Set("voters", SettingType.Whole(1), o => o.Voters, "How many vote."),
            o => o, (_, v) => v).CountsAlways().In(Scopes.TheRun);

        public SettingSection<FederationOptions> Section => new SettingSection<FederationOptions>().Several(
            (_, options) => options,
            (options, isIdentity) => options is PollOptions poll ? Own.Write(poll, Usual, isIdentity) : [],
            () => Own.Describe(Usual));

        public bool IsIn(ConfigSection root) => root.HasValue(Name);

        public FederationOptions Read(ConfigSection root, FederationOptions usual) =>
            Own.Read(root, new PollOptions(TrainingReader.Read(root, usual, shared: null)));
    }
}
