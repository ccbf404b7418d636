using System.Globalization;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace FedActors.Hosting.Tests.Library;

public sealed class PredictionTests : LibraryTest
{
    private static readonly Dictionary<string, string> Derived = new() { ["Decades"] = "Age / 10" };

    private static readonly Dictionary<string, Job> Jobs = new()
    {
        ["linear"] = Mortality,
        ["dense regression"] = Job.Regress("Cost", ModelType.Dense) with { Rounds = 5 },
        ["trees"] = Job.Classify("Ward", ModelType.Trees) with { Rounds = 10 },
        ["tree regression"] = Job.Regress("Cost", ModelType.Trees) with { Rounds = 10 },
        ["derived dense"] = Job.Classify("Outcome", ModelType.Dense).With("data.derive", Derived) with { Rounds = 3 },
        ["derived trees"] = Job.Classify("Outcome", ModelType.Trees).With("data.derive", Derived) with { Rounds = 5 },
        ["auto"] = Job.Classify("Outcome", ModelType.Auto),
        ["derived auto"] = Job.Regress("Cost", ModelType.Auto).With("data.derive", Derived),
        ["glm"] = Job.Glm("Smoker ~ log(Age) + Ward + BloodPressure", GlmFamily.Binomial),
    };

    public static TheoryData<string> Kinds => [.. Jobs.Keys];

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Objects_get_the_answers_of_predict_alone_in_batches_and_from_many_threads(string kind)
    {
        (await RunAsync(Jobs[kind])).Model.Save(PathOf("model.safetensors"));
        List<Patient> rows =
            [.. Patient.Draw(seed: 5, count: 300).Select((row, at) => at % 50 == 7 ? row with { Ward = (Ward)9 } : row)];
        Patient.WriteCsv(PathOf("new.csv"), rows);
        RunCommand("predict", "--model", "model.safetensors", "--data", "new.csv", "--to", "answers.csv");
        var model = FederatedModel.Load(PathOf("model.safetensors"));

        IReadOnlyList<Prediction> batch = model.PredictAll(rows);

        Assert.Equal(batch.Select(row => row.Scores),
            rows.AsParallel().AsOrdered().WithDegreeOfParallelism(8).Select(row => model.Predict(row).Scores));
        Table answers = Table.Open(PathOf("answers.csv"), new TableOptions());
        int[] scores = [.. answers.Layout.Names.Index().Where(each => IsScore(each.Item)).Select(each => each.Index)];
        string[][] lines = [.. answers.EachRow().Select(row => row.Texts())];
        Assert.Equal(rows.Count, lines.Length);
        Assert.All(batch.Zip(lines), each => Assert.Equal(
            scores.Where(at => each.Second[at] != "").Select(at => float.Parse(each.Second[at], CultureInfo.InvariantCulture)),
            each.First.Scores.Select(score => (float)score)));

        bool IsScore(string column) =>
            model.Classes.Count > 0 ? column.StartsWith("P(", StringComparison.Ordinal) : column == "prediction";
    }

    [Theory]
    [InlineData("linear")]
    [InlineData("auto")]
    [InlineData("glm")]
    public async Task A_row_with_a_code_gets_no_prediction_until_its_column_is_confirmed(string kind)
    {
        Job job = kind == "glm" ? Job.Glm("Smoker ~ Age + Cost", GlmFamily.Binomial) : Jobs[kind];
        FederatedModel model = (await SimulateAsync(job, Patient.DrawSites())).Model;
        Patient coded = Patient.Draw(seed: 5)[0] with { Age = -9999 };

        Prediction refused = model.Predict(coded), confirmed = model.WithConfirmedValues("Age").Predict(coded);

        Assert.StartsWith("Age: -9999 looks like a code for a missing value", refused.Problem);
        Assert.Empty(refused.Scores);
        Assert.Null(confirmed.Problem);
        Assert.Throws<ArgumentException>(() => model.WithConfirmedValues("Height"));
    }

    [Fact]
    public async Task A_forecast_finds_its_history_among_the_rows_of_the_call()
    {
        var random = new Random(1);
        Sale[] Draw(int level) =>
            [.. Enumerable.Range(0, 140)
                .Select(day => new Sale(new DateOnly(2025, 1, 6).AddDays(day), (level * (1 + (day % 7))) + random.Next(3)))];
        Site[] shops = [.. Patient.Hospitals.Select((name, at) => Site.From(name, Draw(10 + (5 * at))))];
        Sale[] recent = [.. Draw(20)[^28..], new Sale(new DateOnly(2025, 5, 28), Sold: null)];

        RunResult result = await SimulateAsync(Job.Forecast("Sold", time: "Day", TimeSpan.FromDays(7)), shops);

        IReadOnlyList<Prediction> answers = result.Model.PredictAll(recent);
        Assert.InRange(answers[^1].Value!.Value, 55, 67);
        Assert.StartsWith("too little history", answers[0].Problem);
        Assert.Equal(["Day", "Sold"], result.Model.Columns);
    }

    [Fact]
    public async Task A_type_that_lacks_columns_is_refused_with_all_of_them()
    {
        FederatedModel model = (await RunAsync(Mortality)).Model;

        var error =
            Assert.Throws<InvalidModelException>(() => model.Predict(new { Age = new[] { 1 }, blood_pressure = 120, Cost = 3 }));

        Assert.Contains("no property for \"Ward\", \"Smoker\", \"Admitted\"", error.Message);
        Assert.Contains("Age has the type Int32[]", error.Message);
    }

    [Fact]
    public async Task A_bad_value_is_a_problem_of_its_own_row()
    {
        FederatedModel model = (await RunAsync(Mortality.With("data.columns", new[] { "Age" }))).Model;

        IReadOnlyList<Prediction> answers = model.PredictAll([new { Age = "61" }, new { Age = "old" }, new { Age = "" }]);

        Assert.Equal(model.Predict(new { Age = 61 }).Scores, answers[0].Scores);
        Assert.Equal(("Age: \"old\" is not a number", null), (answers[1].Problem, answers[1].Class));
        Assert.Contains("no value", answers[2].Problem);
    }

    [Fact]
    public async Task Every_truncated_file_is_refused()
    {
        using var whole = new MemoryStream();
        (await RunAsync(Jobs["trees"])).Model.Save(whole);
        var random = new Random(1);

        Assert.All(Enumerable.Range(0, 50), _ => Assert.Throws<InvalidModelException>(
            () => FederatedModel.Load(new MemoryStream(whole.GetBuffer(), 0, random.Next((int)whole.Length)))));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task A_changed_bit_in_the_tensors_is_refused(string kind)
    {
        using var saved = new MemoryStream();
        (await RunAsync(Jobs[kind])).Model.Save(saved);
        byte[] content = saved.ToArray();
        int header = 8 + (int)BitConverter.ToUInt64(content);

        content[new Random(1).Next(header, content.Length)] ^= 1;

        Assert.Throws<InvalidModelException>(() => FederatedModel.Load(new MemoryStream(content)));
    }

    [Fact]
    public async Task A_served_model_follows_its_file_unless_the_new_one_is_damaged_or_does_not_fit()
    {
        string file = PathOf("model.safetensors");
        var clock = new ManualTimer();
        using ServiceProvider services =
            new ServiceCollection().AddLogging(logs => logs.AddProvider(Log)).AddSingleton<TimeProvider>(clock)
            .AddFederatedModel<Admission>(file, reload: true).BuildServiceProvider();
        var served = services.GetRequiredService<IFederatedModel<Admission>>();
        Job fitting = Mortality.With("data.columns", new[] { "Age", "Smoker" });
        FederatedModel first = (await RunAsync(fitting)).Model, second = (await RunAsync(fitting with { Rounds = 9 })).Model;
        FederatedModel wider = (await RunAsync(Mortality)).Model;
        FederatedModel other =
            (await RunAsync(Job.Classify("Smoker").With("data.columns", new[] { "Age" }) with { Rounds = 2 })).Model;
        string? ServeAfter(Action<string> write)
        {
            write(file);
            clock.Fire();
            return served.Current?.Digest;
        }

        Assert.Throws<InvalidModelException>(() => served.Predict(new Admission(70, true)));
        Assert.Equal(first.Digest, ServeAfter(first.Save));
        Assert.Equal(first.Digest, ServeAfter(path => File.WriteAllBytes(path, File.ReadAllBytes(path)[..^3])));
        Assert.Equal(first.Digest, ServeAfter(wider.Save));
        Assert.Equal(first.Digest, ServeAfter(other.Save));
        Assert.Equal(first.Digest, ServeAfter(File.Delete));
        Assert.Equal(3, Log.Lines.Count(line => line.StartsWith("Error: The new", StringComparison.Ordinal)));
        Assert.Equal(second.Digest, ServeAfter(second.Save));
        Assert.Equal(second.Predict(new Admission(70, true)).Scores, served.Predict(new Admission(70, true)).Scores);
    }

    [Fact]
    public async Task A_model_that_serves_JSON_is_not_replaced_by_one_that_needs_more_columns()
    {
        string file = PathOf("model.safetensors");
        var clock = new ManualTimer();
        (await RunAsync(Mortality.With("data.columns", new[] { "Age" }))).Model.Save(file);
        using ServiceProvider services = new ServiceCollection().AddSingleton<TimeProvider>(clock)
            .AddFederatedModel<string>(file, reload: true).BuildServiceProvider();
        var served = services.GetRequiredService<IFederatedModel<string>>();

        (await RunAsync(Mortality)).Model.Save(file);
        clock.Fire();

        Assert.Equal("lived", served.Predict("""{"age": 30}""").Class);
    }

    private sealed record Sale(DateOnly Day, int? Sold);

    private sealed record Admission(int Age, bool Smoker);
}
