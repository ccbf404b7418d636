using FedActors.Configuration;
using FedActors.Configuration.Declarations;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Hocon;
using FedActors.Hocon.Values;
using static FedActors.Federation.Tests.Studies.StudyTrial;

namespace FedActors.Federation.Tests.Studies;

public sealed class StudySettingTests
{
    private const string Several = """
        analyses {
          z { kind = describe, columns = [age, "blood.pressure"], reference { "a.b" = 2 } }
          a { kind = glm, family = binomial, formula = "y ~ x" }
          own { kind = k-means, clusters = 3 }
        }
        analysis.levels.x = [low, high]
        validation.folds = 5
        """;

    [Fact]
    public void A_study_without_masks_is_another_run_than_one_that_leaves_them_to_the_default() =>
        Assert.NotEqual(Read(Several).Configuration, Read($"{Several}\naggregation.encryption = none").Configuration);

    [Theory]
    [InlineData("sites")]
    [InlineData("analyses")]
    [InlineData("analysis")]
    [InlineData("validation")]
    public void The_stored_settings_of_a_training_run_have_no_key_that_earlier_releases_refuse(string key) =>
        Assert.DoesNotContain($"\"{key}\":", EffectiveConfiguration.Json(Read("name = training")));

    [Fact]
    public void A_study_reads_back_from_its_effective_configuration_in_its_order_and_with_masks_left_open()
    {
        FederationOptions options = Read(Several);
        var again = (StudyOptions)Read(EffectiveConfiguration.Json(options));

        Assert.Equal(["z", "a", "own"], again.Plan.Analyses.Select(analysis => analysis.Name));
        Assert.Equal(("2", 5), (again.Plan.References!["a.b"], again.Plan.Validation!.Folds));
        Assert.Equal(options.Configuration, again.Configuration);
        Assert.True(again.MasksByDefault);
    }

    [Theory]
    [InlineData("", 2, false)]
    [InlineData("", 3, true)]
    [InlineData("aggregation.encryption = none", 3, false)]
    [InlineData("aggregation.encryption = secagg", 3, true)]
    public void Masks_are_on_from_three_sites_unless_the_file_decides(string setting, int sites, bool isMasked) =>
        Assert.Equal(isMasked, Read(Glm("y ~ x", setting)).IsMaskedWith(sites));

    [Theory]
    [InlineData("analysis.formula = \"y ~ (x\"", "analysis.formula", "at character")]
    [InlineData("analysis.famly = gaussian", "analysis.famly", "Did you mean 'family'?")]
    [InlineData("analysis.ties = efron", "analysis.ties", "It belongs to cox.")]
    [InlineData("analysis.levels.x = [a, A]", "analysis.levels.x", "distinct")]
    [InlineData("analyses { \"a/b\".kind = describe }", "analyses.a/b", "is used in file names")]
    [InlineData("validation { folds = 5, fold-column = f }", "validation.folds", "remove one")]
    [InlineData("privacy.epsilon = 1", "privacy", "differential privacy")]
    [InlineData("privacy.mechanism = central", "privacy.mechanism", "differential privacy")]
    [InlineData("training.example-privacy { noise-multiplier = 1 }", "training.example-privacy", "differential privacy")]
    [InlineData("aggregation.encryption = paillier", "aggregation.encryption", "Use secagg")]
    [InlineData("aggregation.rule = median", "aggregation.rule", "exact sum")]
    [InlineData("compression { values = int8 }", "compression", "exact sum")]
    [InlineData("run.mode = fedasync", "run.mode", "exact sum")]
    [InlineData("data.source = blobs", "data.source", "needs a table")]
    [InlineData("data.columns = [x]", "data.columns", "name their own columns")]
    public void A_wrong_setting_is_refused_at_its_line(string setting, string path, string problem)
    {
        HoconException error = Assert.Throws<HoconException>(() => Read(Glm("y ~ x", setting)));

        Assert.Equal((path, 2), (error.Path, error.Origin.Line));
        Assert.Contains(problem, error.Problem);
    }

    [Fact]
    public void Settings_of_training_get_a_warning_and_leave_the_identity_alone()
    {
        string[] paths = ["data.csv.label", "data.test-share", "model.kind", "run.rounds", "strategy.name", "training.epochs"];
        string settings =
            string.Join('\n', paths.Zip(["y", "0.2", "logistic", "7", "fedadam", "3"], (path, value) => $"{path} = {value}"));
        var root = new ConfigSection(HoconDocument.ParseText(Glm("y ~ x", $"{settings}\nrun.deadline = 9 s")));

        FederationOptions options = TabularSettings.Reader.ReadAlone(root);

        Assert.Equal(paths, IneffectiveSettings.In(SettingPlace.Start, root, options).Select(setting => setting.Path));
        Assert.Equal(Read(Glm("y ~ x", "run.deadline = 9 s")).Configuration, options.Configuration);
    }

    [Fact]
    public void A_run_that_trains_writes_nothing_of_analyses() =>
        Assert.DoesNotMatch("\"(analys[ie]s|validation|files)\"", EffectiveConfiguration.Json(Read("analysis.kind = null")));

    private static FederationOptions Read(string text) => TabularSettings.Reader.ReadText(text, "study.conf");
}
