using Contracts;
using FedActors.Configuration;
using FedActors.Configuration.Options;
using FedActors.Configuration.Reading;
using FedActors.Configuration.Sources;
using FedActors.Configuration.Tabular;
using FedActors.Core;
using FedActors.Core.Clients;
using FedActors.Core.Edges;
using FedActors.Core.Identity;
using FedActors.Data.Examples;
using FedActors.Data.Tables;
using FedActors.Federation.Tasks;
using FedActors.Learning.Datasets;

namespace FedActors.Federation.Tests.Tasks;

public sealed class FederatedTaskTests
{
    private const string None = "model.kind = none, data { source = none, centres = 1000000";

    [Fact]
    public void Worked_example_is_a_line_of_ten_weights_over_two_centres()
    {
        FederatedTask task = FederatedTask.Create(Texts.Options("model.kind = linear, data { source = linear, centres = 2 }, run.cohort = 2"));

        Assert.Equal((11, 2), (task.Shape.Dimension, task.Centres));
        Assert.Equal("layers.0.weight[1x10], layers.0.bias[1]", task.Shape.ToString());
        Assert.Equal([500L, 500L], [task.ExamplesOf(new ClientId(0)), task.ExamplesOf(new ClientId(1))]);
        Assert.Equal(200, task.Evaluator!.Evaluate(task.InitialModel.Memory).Examples);
    }

    [Fact]
    public void Model_of_two_hidden_layers_takes_its_ends_from_the_data()
    {
        FederatedTask task = FederatedTask.Create(Texts.Options(
            "model { kind = mlp, hidden = [4, 3] }, data { source = blobs, centres = 10, blobs { features = 5, classes = 6 } }"));

        Assert.Equal((5 * 4) + 4 + (4 * 3) + 3 + (3 * 6) + 6, task.Shape.Dimension);
        Assert.Contains(task.InitialModel.Values.ToArray(), value => value != 0);
    }

    [Fact]
    public void Trainer_of_a_centre_is_made_once_and_has_its_examples()
    {
        FederatedTask task = FederatedTask.Create(Texts.Options(""));
        var client = new ClientId(7);

        ITrainer trainer = task.TrainerOf(client);

        Assert.Same(trainer, task.TrainerOf(client));
        Assert.Equal(task.ExamplesOf(client), trainer.Examples);
        Assert.Throws<ArgumentOutOfRangeException>(() => task.TrainerOf(new ClientId(30)));
    }

    [Fact]
    public void Million_centres_without_data_cost_nothing_and_follow_a_power_law()
    {
        FederatedTask task = FederatedTask.Create(Texts.Options($"{None}, none {{ examples = 10, spread = 0.5 }} }}"));
        long[] sizes = [.. Enumerable.Range(0, 10_000).Select(id => task.ExamplesOf(new ClientId(id)))];

        Assert.Null(task.ChartPartition);
        Assert.Equal(10, sizes.Min());
        // With an exponent of 2, 1/25 of the sizes exceed five times the minimum.
        Assert.InRange(sizes.Count(size => size >= 50), 300, 500);
        Assert.Equal(sizes[123], task.TrainerOf(new ClientId(123)).Examples);
    }

    [Fact]
    public void Drawn_updates_are_small_and_belong_to_round_and_client()
    {
        FederatedTask task = FederatedTask.Create(Texts.Options($"{None} }}, model.parameters = 1000"));

        float[] update = Draw(task, 3, 5);

        Assert.Equal(update, Draw(task, 3, 5));
        Assert.NotEqual(update, Draw(task, 4, 5));
        Assert.NotEqual(update, Draw(task, 3, 6));
        Assert.All(update, value => Assert.InRange(value, -0.01f, 0.01f));
        Assert.InRange(update.Average(), -0.001f, 0.001f);
    }

    [Fact]
    public void Examples_in_memory_belong_to_the_centres_that_brought_them()
    {
        ExampleSet small = ExampleSet.Classification([1, 2, 3], 1, [0, 1, 0], 2), large = ExampleSet.Classification([4, 5, 6, 7], 1, [1, 1, 0, 0], 2);
        var sets = new SiteSets([small, large], [large, small]);

        FederatedTask task = FederatedTask.FromExamples(Texts.Options("data { source = declared, centres = 2 }, run.cohort = 2"), sets);

        Assert.Equal([3L, 4L], [task.ExamplesOf(new ClientId(0)), task.ExamplesOf(new ClientId(1))]);
        Assert.Equal(4, task.EvaluatorOf(new ClientId(0))!.Evaluate(task.InitialModel.Memory).Examples);
        Assert.Equal(7, task.Evaluator!.Evaluate(task.InitialModel.Memory).Examples);
        ArgumentException error = Assert.Throws<ArgumentException>(() => FederatedTask.FromExamples(Texts.Options("data { source = declared, centres = 3 }, run.cohort = 3"), sets));
        Assert.Contains("2 training sets, but data.centres is 3", error.Message);
    }

    [Fact]
    public void Csv_file_is_divided_by_its_key_column()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["a.csv"], "site,x,y\n" + string.Concat(Enumerable.Range(0, 40).Select(i => $"s{i % 4},{i},{(i % 8 < 4 ? "yes" : "no")}\n")));
        File.WriteAllText(directory["a.conf"], """
            data { source = csv, centres = 4, csv { file = a.csv, label = y, key = site, test-share = 0.25 } }
            partition.kind = natural, run.cohort = 4
            """);

        FederatedTask task = FederatedTask.Create(TabularSettings.Reader.ReadAlone(ConfigurationLoader.Load(directory["a.conf"], [])));

        // Each site holds out two of its ten rows, as it would in a file of its own.
        Assert.Equal(32, Enumerable.Range(0, 4).Sum(id => task.ExamplesOf(new ClientId(id))));
        Assert.Equal(8, task.Evaluator!.Evaluate(task.InitialModel.Memory).Examples);
        Assert.Contains("4 sites, 32 examples", task.ChartPartition!().ToText());
    }

    [Fact]
    public void Centres_keep_a_share_of_their_own_rows_which_take_no_part_in_the_standardisation()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["a.csv"], "site,x,y\n" + string.Concat(Enumerable.Range(0, 40).Select(i => $"s{i % 4},{i * i},{(i % 8 < 4 ? "yes" : "no")}\n")));
        FederationOptions options = Texts.Options("""
            data { source = csv, centres = 4, csv { file = a.csv, label = y, key = site, test-share = 0 } }
            partition { kind = natural, test-share = 0.3 }, run.cohort = 4
            """);

        FederatedTask task = FederatedTask.Create(options, directory.Path);
        SiteExamples examples = ExampleSources.Require(options, directory.Path);

        Assert.All(Enumerable.Range(0, 4), id => Assert.Equal(
            (7, 3), (task.ExamplesOf(new ClientId(id)), task.EvaluatorOf(new ClientId(id))!.Evaluate(task.InitialModel.Memory).Examples)));
        Assert.Equal(0, examples.Train.Average(set => set.Features.ToArray().Average()), 1e-6);
        Assert.NotEqual(0, examples.LocalTest.Average(set => set.Features.ToArray().Average()), 1e-6);
    }

    [Fact]
    public void A_schema_that_a_person_writes_without_scales_gives_the_examples_of_one_that_is_found()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["a.csv"], "x,ward,y\n" + string.Concat(Enumerable.Range(0, 40).Select(i => $"{(i == 7 ? "" : $"{i * i}")},{(i == 9 ? "" : i % 3 == 0 ? "icu" : "surgery")},{(i % 8 < 4 ? 1 : 0)}\n")));
        const string Found = "data { source = csv, centres = 4, csv { file = a.csv, label = y } }, run.cohort = 4";
        const string Written = Found + "\ndata.schema = { label = y, classes = [no, yes], columns = [{ name = ward, kind = category, values = [icu, surgery] }, { name = x, kind = number }] }";

        SiteExamples found = ExampleSources.Require(Texts.Options(Found), directory.Path), written = ExampleSources.Require(Texts.Options(Written), directory.Path);

        Assert.Equal(found.Test.Features.ToArray(), written.Test.Features.ToArray());
        Assert.All(found.Train.Zip(written.Train), pair => Assert.Equal(pair.First.Features.ToArray(), pair.Second.Features.ToArray()));
        Assert.Equal(found.Schema!.Columns[0], written.Schema!.Columns[0] with { Categories = found.Schema.Columns[0].Categories });
    }

    [Fact]
    public void Examples_are_the_same_however_a_file_orders_its_columns_but_in_runs_that_were_begun_by_its_order()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["a.csv"], "x,age,y\n" + string.Concat(Enumerable.Range(0, 20).Select(i => $"{i * i},{i % 7},{i % 2}\n")));
        File.WriteAllText(directory["b.csv"], "y,Age,x\n" + string.Concat(Enumerable.Range(0, 20).Select(i => $"{i % 2},{i % 7},{i * i}\n")));
        (string[] Names, float[] Features) Load(string file, bool keepsOrder)
        {
            FederationOptions options = Texts.Options($"data {{ source = csv, centres = 2, csv {{ file = {file}, label = y }} }}, run.cohort = 2");
            SiteExamples read = ExampleSources.Require(options with { Data = options.Data with { Csv = options.Data.Csv with { KeepsOrder = keepsOrder } } }, directory.Path);
            return ([.. read.Schema!.Columns.Select(column => column.Name)], read.Train[0].Features.ToArray());
        }

        Assert.Equal(["age", "x"], Load("a.csv", keepsOrder: false).Names);
        Assert.Equal(Load("a.csv", keepsOrder: false).Features, Load("b.csv", keepsOrder: false).Features);
        Assert.Equal(["x", "age"], Load("a.csv", keepsOrder: true).Names);
    }

    [Fact]
    public void Missing_data_file_is_named_with_its_whole_path()
    {
        using var directory = new TemporaryDirectory();
        FederationOptions options = Texts.Options("data { source = csv, csv { file = none.csv, label = y } }");

        MalformedInputException error = Assert.Throws<MalformedInputException>(() => FederatedTask.Create(options, directory.Path));

        Assert.StartsWith(directory["none.csv"], error.Message);
    }

    [Fact]
    public void Logistic_model_of_a_file_with_three_classes_is_refused_before_the_run()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllLines(directory["a.csv"], ["x,y", .. Enumerable.Range(0, 15).Select(row => $"{row % 7},{"abc"[row % 3]}")]);
        FederationOptions options = Texts.Options(
            "data { source = csv, centres = 2, csv { file = a.csv, label = y, test-share = 0 } }, model.kind = logistic, run.cohort = 2");

        MalformedInputException error = Assert.Throws<MalformedInputException>(() => FederatedTask.Create(options, directory.Path));

        Assert.StartsWith(directory["a.csv"], error.Message);
        Assert.Contains("column \"y\" has 3 classes; model.kind = logistic supports only 2. Set model.kind = softmax or mlp.", error.Message);
    }

    [Fact]
    public void File_with_one_class_is_data_to_be_corrected_and_is_named()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["a.csv"], "x,y\n1,a\n2,a\n3,a\n4,a\n");
        FederationOptions options = Texts.Options("data { source = csv, centres = 2, csv { file = a.csv, label = y } }, run.cohort = 2");

        MalformedInputException error = Assert.Throws<MalformedInputException>(() => FederatedTask.Create(options, directory.Path));

        Assert.StartsWith(directory["a.csv"], error.Message);
        Assert.Contains("column \"y\" has 1 class; two or more are needed", error.Message);
        Assert.Contains("Specify another column in data.csv.label", error.Message);
    }

    [Fact]
    public void A_label_without_any_answer_is_refused_for_that()
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["a.csv"], "x,z,y\n3,1,\n7,4,\n2,9,\n");
        FederationOptions options = Texts.Options("data { source = csv, centres = 1, csv { file = a.csv, label = y } }, run.cohort = 1");

        Assert.Contains("\" is empty, so there is nothing to learn", Assert.Throws<MalformedInputException>(() => FederatedTask.Create(options, directory.Path)).Message);
    }

    [Fact]
    public void Test_rows_take_no_part_in_the_standardisation()
    {
        // One value is an outlier, which would be noticeable if it entered the means and standard deviations.
        double[] values = [3, -7, 20, 4, 5, 1e6, -2, 8, 11, 0.5];
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["a.csv"], "g,x,y\n" + string.Concat(values.Select((value, i) => FormattableString.Invariant($"{"uv"[i % 2]},{value},{i % 3}\n"))));
        FederationOptions options = Texts.Options("data { source = csv, centres = 1, csv { file = a.csv, label = y, test-share = 0.4 } }, run.cohort = 1");

        SiteExamples examples = ExampleSources.Require(options, directory.Path);
        SiteExamples written = ExampleSources.Require(options with { Data = options.Data with { Csv = options.Data.Csv with { Standardise = false } } }, directory.Path);

        double[] train = Column(written.Train[0]);
        double mean = train.Average(), deviation = Math.Sqrt(train.Average(value => (value - mean) * (value - mean)));
        Assert.Equal((6, 4), (examples.Train[0].Count, examples.Test.Count));
        Assert.All(train.Zip(Column(examples.Train[0])), pair => Assert.Equal((pair.First - mean) / deviation, pair.Second, 1e-5));
        Assert.All(
            Column(written.Test).Zip(Column(examples.Test)),
            pair => Assert.Equal(Math.Clamp((pair.First - mean) / deviation, -TableScale.Limit, TableScale.Limit), pair.Second, 1e-5));
        Assert.Equal([1.0, 1.0, 1.0, 1.0], Enumerable.Range(0, 4).Select(row => (double)examples.Test.Features[row * 3] + examples.Test.Features[(row * 3) + 1]));

        // The columns become g=u, g=v and x.
        static double[] Column(ExampleSet set) => [.. Enumerable.Range(0, set.Count).Select(row => (double)set.Features[(row * 3) + 2])];
    }

    [Theory]
    [InlineData("exponent = 1", 203, 21)]
    [InlineData("exponent = 0", 60, 60)]
    public void Sizes_follow_the_power_law_that_is_asked_for(string law, int largest, int smallest)
    {
        using var directory = new TemporaryDirectory();
        File.WriteAllText(directory["a.csv"], "x,y\n" + string.Concat(Enumerable.Range(0, 600).Select(i => $"{i},{i % 2}\n")));
        FederatedTask task = FederatedTask.Create(
            Texts.Options($$"""
                data { source = csv, centres = 10, csv { file = a.csv, label = y, test-share = 0 } }
                partition { kind = quantity, distribution = power-law, {{law}}, examples-min = 1 }
                """), directory.Path);

        long[] sizes = [.. Enumerable.Range(0, 10).Select(id => task.ExamplesOf(new ClientId(id))).Order()];

        Assert.Equal(600, sizes.Sum());
        Assert.InRange(sizes[^1], largest - 2, largest + 2);
        Assert.InRange(sizes[0], smallest - 2, smallest + 2);
    }

    [Fact]
    public void Synthetic_training_keeps_model_and_sizes_and_measures_nothing()
    {
        FederatedTask trained = FederatedTask.Create(Texts.Options("")), drawn = FederatedTask.Create(Texts.Options("training.synthetic = true"));

        Assert.Equal((trained.Shape, trained.ExamplesOf(new ClientId(3))), (drawn.Shape, drawn.ExamplesOf(new ClientId(3))));
        Assert.Null(drawn.Evaluator);
        Assert.IsType<SyntheticTrainer>(drawn.TrainerOf(new ClientId(3)));
    }

    private static float[] Draw(FederatedTask task, int round, int client)
    {
        var update = new float[task.Shape.Dimension];
        task.TrainerOf(new ClientId(client)).Train(
            new TrainingTask(1, new RoundNumber(round), new ClientId(client), new LocalTraining()),
            task.InitialModel.Values, update, TestContext.Current.CancellationToken);
        return update;
    }
}
