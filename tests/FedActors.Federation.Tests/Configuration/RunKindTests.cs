using FedActors.Analyses.Methods;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;

namespace FedActors.Federation.Tests.Configuration;

public sealed class RunKindTests
{
    private const string Glm = "analysis { kind = glm, family = gaussian, formula = \"y ~ x\" }";
    private const string Private = "data.label = y, person-privacy { epsilon = 1, numbers = [x], levels.y = [no, yes] }";

    [Theory]
    [InlineData("model.kind = mlp", null)]
    [InlineData("analysis.kind = null, person-privacy.epsilon = null", null)]
    [InlineData(Glm, "glm")]
    [InlineData("model.kind = trees", StudyPlan.TreesKind)]
    [InlineData("model.kind = auto", StudyPlan.AutoKind)]
    [InlineData($"model.kind = trees, {Private}", StudyPlan.TreesKind)]
    [InlineData($"model.kind = auto, {Private}", StudyPlan.PrivateModelKind)]
    [InlineData($"model.kind = logistic, {Private}", StudyPlan.PrivateModelKind)]
    public void A_file_and_its_stored_settings_are_read_into_the_same_kind_of_run(string text, string? method)
    {
        FederationOptions run = TabularSettings.Reader.ReadText(text, "run.conf");
        FederationOptions stored = TabularSettings.Reader.ReadStored(EffectiveConfiguration.Json(run), "store");

        foreach (FederationOptions each in new[] { run, stored })
        {
            Assert.IsType(method is null ? typeof(TrainingOptions) : typeof(StudyOptions), each);
            Assert.Equal(method, (each as StudyOptions)?.Plan.Analyses.Single().Kind);
        }
    }

    [Fact]
    public void Only_a_study_needs_the_sites_that_it_lists()
    {
        FederationOptions study = TabularSettings.Reader.ReadText($"run.sites = [a, b], {Glm}", "run.conf");

        Assert.Equal(["a", "b"], study.RequiredSites);
        Assert.Empty(new TrainingOptions(study).RequiredSites);
    }
}
