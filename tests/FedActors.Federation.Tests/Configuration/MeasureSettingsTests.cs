using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Core.Clients;
using FedActors.Core.Metrics;
using FedActors.Hocon;
using FedActors.Hocon.Values;

namespace FedActors.Federation.Tests.Configuration;

/// <summary>Tests the settings for selecting the best model and for class weights.</summary>
public sealed class MeasureSettingsTests
{
    private const string Declared = "data { source = declared, declared { features = 3, classes = 2 } }";

    [Theory]
    [InlineData("class-weights = none", null)]
    [InlineData("class-weights = balanced", new double[0])]
    [InlineData("class-weights = [1, 24.5]", new double[] { 1, 24.5 })]
    public void Class_weights_are_read_and_written_back(string text, double[]? expected)
    {
        FederationOptions options = Texts.Options($"training {{ {text} }}");
        Assert.Equal(expected is null ? null : new ClassWeights(expected), options.Run.Local.ClassWeights);
        Assert.Equal(options.Run.Local.ClassWeights, Texts.Options(EffectiveConfiguration.Json(options)).Run.Local.ClassWeights);
        Assert.Equal(expected is null, options.Configuration == Texts.Options("").Configuration);
    }

    [Theory]
    [InlineData("run { best-by = auc }", "found auc, but the seed node has no test examples, and the run's privacy settings prevent", "aggregation.encryption = secagg-plus, training.clip-norm = 1, run { cohort = 10, uploads-min = 8 }")]
    [InlineData("run { best-by = r2 }", "found r2, but the model predicts classes; use loss, accuracy, auc")]
    [InlineData("run { patience = 3 }", "found 3, but no metric is selected; set run.best-by")]
    [InlineData("training.class-weights = [1, 2, 3]", "found 3 weights, but there are 2 classes")]
    [InlineData("training { class-weights = balanced, example-privacy.noise-multiplier = 1 }", "class counts, which training.example-privacy hides")]
    [InlineData("training.class-weights = [0, 0]", "all weights are 0")]
    public void What_cannot_be_measured_or_weighed_is_refused_with_the_fix(string text, string reason, string more = "") =>
        Assert.Contains(reason, Assert.Throws<HoconException>(() => Texts.Options($"{Declared}, data.centres = 10\n{text}\n{more}")).Message, StringComparison.Ordinal);

    [Fact]
    public void A_seed_without_test_examples_asks_the_sites_and_one_with_them_does_not()
    {
        Assert.Equal(ModelMeasure.F1, Texts.Options($"{Declared}, data.centres = 10, run.best-by = f1").Run.Local.Measure);
        Assert.Null(Texts.Options("run.best-by = f1").Run.Local.Measure);
        Assert.Equal(Texts.Options("").Configuration, Texts.Options("run { best-by = f1, patience = 4 }").Configuration);
    }
}
