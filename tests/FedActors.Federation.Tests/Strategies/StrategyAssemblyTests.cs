using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Rounds;
using FedActors.Core.Strategies;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using My.Strategies;

namespace FedActors.Federation.Tests.Strategies;

/// <summary>Tests a custom strategy from an assembly that the configuration names.</summary>
public sealed class StrategyAssemblyTests
{
    private static readonly string Here = typeof(Damped).Assembly.Location;

    [Fact]
    public void A_strategy_of_ones_own_trains_by_its_name()
    {
        FederationOptions options = Texts.Options($$"""
            strategy { assembly = "{{Here}}", name = damped, damped.share = 0.75 }
            run { rounds = 3, cohort = 3 }, data { source = blobs, centres = 3 }
            """);
        Assert.Equal(new StrategyTerms("damped", [new StrategySetting("share", 0.75)]), options.Strategy.Terms);
        Assert.Equal(options.Strategy.Terms, options.Run.Local.Strategy);
        Outcome run = Outcome.Of(options);
        Assert.Equal(RunEndReason.RoundsDone, run.End.Reason);
        Assert.All(run.Journal.Read(options.Run.RunId), record => Assert.Equal("damped", record.Strategy));
    }

    [Fact]
    public void Centres_train_with_its_half_without_being_told_that_it_has_one()
    {
        Outcome run = Outcome.Of(Texts.Options($$"""
            strategy { assembly = "{{Here}}", name = halted }
            run { rounds = 3, cohort = 3 }, data { source = blobs, centres = 3 }
            """));
        Assert.Equal(RunEndReason.RoundsDone, run.End.Reason);
        Assert.Single(run.Log.Rows.Select(row => row.EvaluatedLoss).Distinct());
    }

    [Fact]
    public void A_submitted_run_names_it_without_a_path_and_keeps_its_identity_where_it_is_not_installed()
    {
        FederationOptions seed = Texts.Options($"strategy.assembly = \"{Here}\"");
        FederationOptions Submit(string strategy, StrategyCatalogue installed)
        {
            // Training is automatic by default only if the submitting program has the strategy.
            var file = ConfigurationLoader.Parse(
                $"data.source = declared, training.automatic = false, strategy {{ {strategy} }}", "run.conf", []);
            string sent = EffectiveConfiguration.Json(TabularSettings.Reader.ReadForCluster(file));
            return TabularSettings.Reader.ReadAlone(new(HoconDocument.ParseText(sent, "the run")), installed);
        }

        FederationOptions named = Submit("name = damped, damped.share = 0.75", seed.Strategy.Catalogue);

        Assert.IsType<Damped>(Assert.IsType<GuardedStrategy>(named.Strategy.Create(named.Run.Local)).Inner);
        Assert.Equal(new StrategyTerms("damped", [new StrategySetting("share", 0.75)]), named.Run.Local.Strategy);
        Assert.Equal(named.Configuration, TabularSettings.Reader.ReadStored(EffectiveConfiguration.Json(named), "store").Configuration);
        Assert.Equal(named.Configuration,
            Submit($"assembly = \"{Here}\", name = damped, damped.share = 0.75", seed.Strategy.Catalogue).Configuration);
        Assert.DoesNotContain("damped", EffectiveConfiguration.Json(Submit($"assembly = \"{Here}\"", seed.Strategy.Catalogue)));
        Assert.Contains("share", Assert.Throws<HoconException>(
            () => Submit("name = damped, damped.share = 7", seed.Strategy.Catalogue)).Message);
        Assert.Contains("strategy.assembly in the seed node's", Assert.Throws<HoconException>(
            () => Submit("name = damped", StrategyCatalogue.BuiltIn)).Message);
    }

    [Fact]
    public void The_guard_passes_on_every_member_that_a_strategy_can_override() => Assert.DoesNotContain(
        typeof(GuardedStrategy).GetMethods(), method => method is { IsVirtual: true, IsFinal: false }
            && method.DeclaringType == typeof(Strategy));

    [Fact]
    public void Its_settings_are_checked_like_all_others() =>
        Assert.Contains("share", Refusal($"strategy {{ assembly = \"{Here}\", name = damped, damped.share = 7 }}"), StringComparison.Ordinal);

    [Theory]
    [InlineData("nowhere.dll", "the file does not exist")]
    [InlineData("FedActors.Federation.Tests.deps.json", "cannot be loaded as an assembly")]
    [InlineData("FedActors.Core.dll", "contains no strategy")]
    public void What_is_no_assembly_of_strategies_is_refused_at_its_place(string file, string reason)
    {
        string message = Refusal($"strategy.assembly = \"{Path.Combine(Path.GetDirectoryName(Here)!, file)}\"");
        Assert.Contains("strategy.assembly", message, StringComparison.Ordinal);
        Assert.Contains(reason, message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_page_for_newcomers_shows_just_this_strategy_and_names_all_others()
    {
        string root = Here;
        while (!File.Exists(Path.Combine(root, "FedActors.sln")))
        {
            root = Path.GetDirectoryName(root)!;
        }

        string source = File.ReadAllText(Path.Combine(root, "tests/Fixtures/My.Strategies/Damped.cs"));
        string page = File.ReadAllText(Path.Combine(root, "docs/reference/strategies.md"));
        Assert.Contains($"```csharp\n{source}```", page, StringComparison.Ordinal);
        Assert.All(StrategyCatalogue.BuiltIn.Names, name => Assert.Contains($"`{name}`", page, StringComparison.Ordinal));
    }

    private static string Refusal(string text) => Assert.Throws<HoconException>(() => Texts.Options(text)).Message;
}
