using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Identity;
using FedActors.Core.Policy;
using FedActors.Hocon;
using FedActors.Hocon.Values;

namespace FedActors.Federation.Tests.Studies;

/// <summary>Run files with <c>model.kind = trees</c>, and what a site keeps of such a run.</summary>
public sealed class TreeSettingTests
{
    private const string Trees = "model.kind = trees, data.label = y\n";

    [Fact]
    public void Stored_settings_give_the_same_plan_and_identity()
    {
        StudyOptions run = Read("""
            model.trees { count = 7, learning-rate = 0.3, increasing = [a], edges { "b.c" = [0.1, 2] }, levels.y = [good, bad] }
            run { best-by = auc, patience = 3, target = 0.9 }, training.class-weights = [1, 2.5], data.csv.test-share = 0.1
            """);

        var stored = (StudyOptions)TabularSettings.Reader.ReadText(EffectiveConfiguration.Json(run), "store");

        Assert.Equal(run.Configuration, stored.Configuration);
        Assert.Equal(run.Plan.Analyses[0].Settings, stored.Plan.Analyses[0].Settings);
        Assert.Equal(["0.1", "2"], stored.Plan.Analyses[0].Settings["edges.b.c"]);
        Assert.NotEqual(Read("run.best-by = loss").Configuration, Read("run { best-by = loss, patience = 2 }").Configuration);
        Assert.DoesNotContain("trees", EffectiveConfiguration.Json(TabularSettings.Reader.ReadText("model.kind = mlp", "other")));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("model.trees.count = 100", false)]
    [InlineData("run.best-by = loss", false)]
    [InlineData("person-privacy { epsilon = 1, bounds.a = [0, 1], levels.y = [no, yes] }", false)]
    public void An_automatic_run_chooses_only_a_count_that_nothing_else_decides(string settings, bool chooses)
    {
        StudyOptions run = Read($"training.automatic = true\n{settings}");
        var stored = (StudyOptions)TabularSettings.Reader.ReadText(EffectiveConfiguration.Json(run), "store");

        Assert.Equal((chooses, chooses), (run.Plan.ChoosesTrees, stored.Plan.ChoosesTrees));
        Assert.Equal(run.Configuration, stored.Configuration);
        Assert.Equal(chooses, run.Configuration != Read($"training.automatic = false\n{settings}").Configuration);
        Assert.Equal(run.Configuration, Read(settings).Configuration);
    }

    [Theory]
    [InlineData("model.trees.depth = 13", "model.trees.depth", "12")]
    [InlineData("model.trees.count = 10001", "model.trees.count", "10000")]
    [InlineData("model.trees.edges.a = [2, 1]", "model.trees.edges.a", "ascending")]
    [InlineData("privacy { mechanism = central, noise-multiplier = 1 }", "privacy.mechanism", "person-privacy")]
    [InlineData("training.example-privacy.noise-multiplier = 1", "training.example-privacy", "person-privacy")]
    [InlineData("aggregation.rule = median", "aggregation.rule", "trees need the exact sum")]
    [InlineData("data.time-column = t, validation.folds = 3", "validation.folds", "mix earlier and later")]
    [InlineData("run.patience = 3", "run.patience", "run.best-by")]
    [InlineData("run.best-by = r2, data.regression = false", "run.best-by", "predicts classes")]
    [InlineData("run.best-by = loss, data.test-share = 0", "run.best-by", "no test rows")]
    [InlineData("run.rounds = 0", "run.rounds", "model.from is not set")]
    [InlineData("data.source = blobs, data.label = null", "data.source", "trees need a table")]
    [InlineData("analysis.kind = describe", "analysis", "cannot both")]
    [InlineData("model.kind = softmax, analysis.kind = trees", "analysis.kind", "model.kind = trees")]
    public void A_setting_that_trees_cannot_honour_is_refused_with_the_reason(string setting, string path, string reason)
    {
        HoconException error = Assert.Throws<HoconException>(() => Read(setting));

        Assert.Equal(path, error.Path);
        Assert.Contains(reason, error.Problem);
    }

    [Fact]
    public void Settings_of_other_models_are_reported_and_those_that_trees_use_are_not()
    {
        var root = new ConfigSection(HoconDocument.ParseText(
            Trees + "run { rounds = 5, best-by = loss }, training { epochs = 3, class-weights = balanced }, model.trees.depth = "
                + "2", "run.conf"));

        IneffectiveSetting[] found = IneffectiveSettings.In(SettingPlace.Start, root, TabularSettings.Reader.ReadAlone(root));

        Assert.Equal(["run.rounds", "training.epochs"], found.Select(setting => setting.Path));
        Assert.Contains("model.trees.count", found[0].Problem);
    }

    [Theory]
    [InlineData(null, 3)]
    [InlineData(5000, 1000)]
    public void A_site_saves_a_thousand_rounds_in_a_few_writes_unless_it_limits_rounds_per_day(int? perDay, int writes)
    {
        var saved = new List<SiteState>();
        var memory = new SiteMemory(() => default, save: state =>
        {
            saved.Add(state);
            return true;
        });

        using (memory.SaveInBatches("trees"))
        {
            Assert.All(Enumerable.Range(1, 1000), round => Assert.True(memory.Begin("trees", new RoundNumber(round), perDay)));
        }

        Assert.Equal((writes, 1000), (saved.Count, saved[^1].Runs[0].Seen.Begun.Value));
    }

    private static StudyOptions Read(string settings) => (StudyOptions)TabularSettings.Reader.ReadText(Trees + settings, "run.conf");
}
