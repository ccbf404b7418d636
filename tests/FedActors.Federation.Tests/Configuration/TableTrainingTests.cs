using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Sections;
using FedActors.Configuration.Tabular;
using FedActors.Core.Rounds;
using FedActors.Reports.Summaries;
using FedActors.Sites.Terms;

namespace FedActors.Federation.Tests.Configuration;

/// <summary>Tests that a run file trains identically on every host and wherever its data is.</summary>
public sealed class TableTrainingTests
{
    private const string Table = "data { source = csv, csv { file = a.csv, label = y } }", Declared = "data.source = declared";

    public static TheoryData<string> Files { get; } =
    [
        "model.kind = softmax", "model.kind = mlp", "model.kind = python", "model.kind = logistic, run.rounds = 10", "training.epochs = 2",
        "model.kind = softmax, training.learning-rate = 0.3", "strategy.schedule.kind = cosine", "strategy.name = fedsgd",
    ];

    [Theory]
    [MemberData(nameof(Files))]
    public void Tables_train_alike_in_one_process_with_a_seed_and_in_a_started_run(string file)
    {
        object local = Training(Texts.Options($"{Table}\n{file}"));
        Assert.Equal(local, Training(Seed($"{Table}\n{file}").Federation));
        Assert.Equal(local, Training(Seed($"{Declared}\n{file}").Federation));
        Assert.Equal(local, Training(TabularSettings.Reader.ReadText($"{Declared}\n{file}", "the page's form")));
    }

    [Theory]
    [MemberData(nameof(Files))]
    public void Sites_without_tables_train_as_such_data_do_in_one_process(string file)
    {
        object local = Training(Texts.Options($"data {{ source = pictures }}\n{file}"));
        FederationOptions run = Seed($"{Declared}\n{file}").Federation;
        Assert.Equal(local, Training(TableTraining.WithoutTables(run)));
        Assert.Equal(local, Training(TableTraining.WithoutTables(TabularSettings.Reader.ReadText(EffectiveConfiguration.Json(run), "the store"))));
    }

    [Theory]
    [InlineData("", true)]
    [InlineData("", false)]
    [InlineData("training.epochs = 1", true)]
    [InlineData("training.epochs = 1", false)]
    public void A_run_with_rounds_keeps_the_defaults_that_it_began_with(string file, bool hasTables)
    {
        FederationOptions run = Seed($"{Declared}\n{file}").Federation, begun = hasTables ? run : TableTraining.WithoutTables(run);
        var known = new RegisteredRun(run.Name, begun.Configuration, EffectiveConfiguration.Json(begun), default, RunWish.Run, default);
        Assert.Equal(Training(begun), Training(TableTraining.AsBegun(run, known)));
    }

    [Fact]
    public void The_form_for_the_next_run_has_no_line_for_the_defaults_of_tables() =>
        Assert.Equal("data.source = \"declared\"\n", ChangedSettings.AsText(Seed(Declared).Federation));

    [Fact]
    public void The_layers_of_the_run_reach_a_node_with_pictures()
    {
        ModelOptions run = Seed($"{Declared}\nmodel {{ kind = cnn, layers = [\"conv 4 3x3\", \"pool 2\"] }}").Federation.Model;
        Assert.Equal("cnn, layers conv 4 3x3, pool 2", ModelTerms.Of(run).Over(new ModelOptions()).Design);
    }

    private static SeedOptions Seed(string file) => TabularSettings.Reader.ReadSeed(Texts.Section(file));

    private static object Training(FederationOptions options) =>
        (options.Run.RoundsMax, options.Run.CohortSize, options.Run.Local, options.Run.ServerSchedule, options.Strategy.Schedule);
}
