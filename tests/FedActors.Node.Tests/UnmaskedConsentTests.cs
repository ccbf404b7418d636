using Contracts;
using FedActors.Configuration.Options;
using FedActors.Configuration.Tabular;
using FedActors.Core.Policy;
using Microsoft.Extensions.Logging.Abstractions;

namespace FedActors.Node.Tests;

public sealed class UnmaskedConsentTests : IDisposable
{
    private const string Robust = "aggregation.rule = median";

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Theory]
    [InlineData("", "")]
    [InlineData(Robust, "node.policy.permissions = [unmasked-updates]")]
    [InlineData(Robust, $"name = heart, {Robust}")]
    [InlineData(Robust, "data { source = blobs, csv = null }")]
    public void A_site_accepts_a_masked_run_and_an_unmasked_one_to_which_it_has_consented(string run, string node) =>
        Assert.Equal(Acceptance.Accepted, Review(run, node).Decision);

    [Theory]
    [InlineData(Robust, "")]
    [InlineData("aggregation.encryption = none", "")]
    [InlineData("run.uploads-min = 1", "node.policy.permissions = [own-sums, unmasked-histograms]")]
    [InlineData(Robust, "name = heart")]
    [InlineData(Robust, $"name = another, {Robust}")]
    public void A_site_declines_any_other_unmasked_run_and_names_the_permission(string run, string node)
    {
        SiteDecision decision = Review(run, node);

        Assert.Equal((Acceptance.Declined, DeclineCause.Policy), (decision.Decision, decision.Cause));
        Assert.Contains("unmasked-updates", decision.Flaw, StringComparison.Ordinal);
    }

    [Fact]
    public void A_steward_who_approves_by_hand_decides_on_the_run() =>
        Assert.Equal(Acceptance.Waiting, Review(Robust, "node.policy.approval = manual").Decision);

    [Theory]
    [InlineData(null, false)]
    [InlineData("ward", false)]
    [InlineData(null, true)]
    [InlineData("ward", true)]
    public void A_begun_run_goes_on_unmasked_only_if_the_log_has_such_an_update(string? set, bool wasMasked)
    {
        const string Ward = "node.data-sets.ward { source = csv, csv { file = rows.csv, label = y } }";
        void Begin(SiteContext site)
        {
            Assert.True(site.Ledgers.Memory(site.Options.WithDataSet(set)!).Begin("heart", new(1), perDayMax: null));
            using var log = SiteLog.Open(site.Options.State);
            log.Write(new(DateTimeOffset.UnixEpoch, SiteLogEvent.Release, "update", "sent") { Run = "heart", Masked = wasMasked });
        }

        Acceptance expected = wasMasked ? Acceptance.Declined : Acceptance.Accepted;

        Assert.Equal(expected, Review(set is null ? Robust : $"{Robust}, data.set = {set}", Ward, Begin).Decision);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void A_run_that_began_before_the_node_had_a_log_goes_on_as_it_began(bool wasMasked)
    {
        void Begin(SiteContext site)
        {
            SiteMemory memory = site.Ledgers.Memory(site.Options);
            Assert.True(memory.Begin("heart", new(1), perDayMax: null));
            Assert.True(!wasMasked || memory.Reveal("heart", new(1)));
            _ = DisclosureLedger.Open(site.Options.State);
        }

        Acceptance expected = wasMasked ? Acceptance.Declined : Acceptance.Accepted;

        Assert.Equal(expected, Review(Robust, "", Begin).Decision);
    }

    private SiteDecision Review(string run, string node, Action<SiteContext>? prepare = null)
    {
        File.WriteAllLines(_directory["rows.csv"], ["age,y", .. Enumerable.Range(20, 60).Select(age => $"{age},{age % 2}")]);
        File.WriteAllText(_directory["node.conf"], $$"""
            node { seeds = ["https://localhost:1"], state = state }
            data { source = csv, csv { file = rows.csv, label = y } }
            {{node}}
            """);
        NodeOptions options = NodeProgram.Read(_directory["node.conf"], []);
        using var record = new SiteLog(Stream.Null);
        var site = new SiteContext(options, "hospitals", record, new SiteLedgers(NullLogger.Instance), HasTrainer: false);
        Directory.CreateDirectory(options.State);
        prepare?.Invoke(site);
        var asked = RunDescription.Of(TabularSettings.Reader.ReadText($"name = heart, data.source = declared\n{run}", "run.conf"));
        using SiteRun part = new RunReview(site, "", NullLogger.Instance).Examine(asked.Run, asked);
        return part.Decision();
    }
}
