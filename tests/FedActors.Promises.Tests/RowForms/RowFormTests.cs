using System.Data;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.ML;
using Microsoft.ML.Data;

namespace FedActors.Promises.Tests.RowForms;

/// <summary>Whatever trains also scores. These tests use ML.NET itself.</summary>
public sealed class RowFormTests
{
    private static readonly MLContext Ml = new(seed: 1);
    private static readonly string[] Names = ["north", "south", "east"];
    private static readonly JsonSerializerOptions Web =
        new(JsonSerializerDefaults.Web) { NumberHandling = JsonNumberHandling.AllowNamedFloatingPointLiterals };

    private static readonly Job Linear = Job.Regress("Cost") with { Rounds = 3 };
    private static readonly Dictionary<string, Job> Jobs = new()
    {
        ["linear"] = Linear,
        ["trees"] = Job.Regress("Cost", ModelType.Trees) with { Rounds = 3 },
        ["glm"] = Job.Glm("Cost ~ Bands0 + Bands2 + Ward + log(Age)", GlmFamily.Gaussian),
    };

    public static TheoryData<string> Kinds => [.. Jobs.Keys];

    [Theory]
    [InlineData("linear", 11)]
    [InlineData("trees", 12)]
    [InlineData("glm", 13)]
    public async Task Every_form_of_the_same_rows_trains_the_same_model_and_gets_the_same_prediction(string kind, int seed)
    {
        Task<FederatedModel> TrainBesideObjectsAsync(Form form) =>
            TrainAsync(Jobs[kind], site => site == 0 ? form.Rows : Rows.From(Visit.Draw(seed + site, 60)), sites: 2);

        // A list's rows are held out by position, and a query's by content.
        foreach (IGrouping<bool, Form> forms in ListForms(Visit.Draw(seed, 60)).GroupBy(form => form.IsList))
        {
            FederatedModel model = await TrainBesideObjectsAsync(forms.First());
            RequireSameAnswers(model, Visit.Draw(100 + seed, 20));
            await Assert.AllAsync(
                forms.Skip(1), async form => Assert.Equal(model.Digest, (await TrainBesideObjectsAsync(form)).Digest));
        }
    }

    [Fact]
    public async Task The_automatic_model_learns_the_local_hour_in_three_time_zones()
    {
        FederatedModel model = await TrainAsync(Job.Regress("Cost", ModelType.Auto), site => Rows.From(Visit.Draw(site, 150)));
        Visit[] fresh = [.. Visit.Draw(9, 50), .. Visit.Draw(11, 50)];

        // Without the hour, the mean error is 5.
        Assert.InRange(
            model.PredictAll(fresh).Zip(fresh).Average(each => Math.Abs(each.First.Value!.Value - each.Second.Cost)), 0, 2);
        RequireSameAnswers(model, fresh);
    }

    [Fact]
    public async Task Offsets_change_neither_the_test_rows_nor_a_model_that_reads_UTC()
    {
        static Visit ToUtc(Visit row) => row with { Arrived = row.Arrived.ToUniversalTime() };

        FederatedModel local = await TrainAsync(Linear, site => Rows.From(Visit.Draw(site, 60).Select(row => row)));
        FederatedModel utc = await TrainAsync(Linear, site => Rows.From(Visit.Draw(site, 60).Select(ToUtc)));

        Assert.Equal(utc.Digest, local.Digest);
        Assert.Equal(ListValues(utc.PredictAll(Visit.Draw(9, 9).Select(ToUtc))), ListValues(utc.PredictAll(Visit.Draw(9, 9))));
    }

    [Fact]
    public async Task A_model_of_columns_that_earlier_releases_made_still_finds_them()
    {
        static IDataView Encode(Visit[] rows) => Apply(Ml.Transforms.Categorical.OneHotEncoding("Ward"), rows);
        FederatedModel slots = await TrainAsync(Linear, site => Rows.From(Visit.Draw(site, 60)
            .Select(row => new { Ward0 = row.Ward == "ward a" ? 1 : 0, Ward1 = row.Ward == "ward b" ? 1 : 0, row.Cost })));
        FederatedModel members = await TrainAsync(Linear, site => Rows.From(Visit.Draw(site, 60)
            .Select(row => new { Years = row.Age, Secret = row.Cost + row.Age, row.Cost })));
        Visit[] rows = Visit.Draw(9, 20);

        Assert.Equal(slots.Predict(new { Ward0 = 1, Ward1 = 0 }).Value!.Value, slots.PredictAll(Encode(rows))[0].Value);
        Assert.Equal(
            members.Predict(new { Years = rows[0].Age, Secret = rows[0].Cost }).Value!.Value,
            members.Predict(new Annotated(rows[0])).Value);
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task An_unusable_value_is_named_in_the_answer_of_its_own_row(string kind)
    {
        FederatedModel model = await TrainAsync(Jobs[kind], site => Rows.From(Visit.Draw(site, 60)));
        Visit good = Visit.Draw(9, 1)[0];
        object With(string key, object value) => new Dictionary<string, object?>(ToPairs(good)) { [key] = value };
        (object Row, string Problem)[] bad =
        [
            ("{\"age\": ", "not valid JSON"), ("[1]", "JSON type Array"), ("{\"agee\": 3}", "\"Age\""),
            (With("Bands", new float[4]), "Bands has the length 4; the model needs 3"), (With("Bands", 1), "expected a vector"),
            (With("Bands", new JsonArray(1, "x", 3)), "Bands has an element"), (With("Age", new int[1]), "Age is a vector"),
            (With("Ward", new Version()), "Ward has the type Version"), (With("AGE", 3), "same column"),
            (With("Age", "old"), "\"old\" is not a number"),
        ];

        IReadOnlyList<Prediction> answers = model.PredictAll([.. bad.Select(each => each.Row), With("Ward", "attic"), good]);
        Prediction infinite = model.Predict(With("Age", double.PositiveInfinity));

        Assert.All(bad.Zip(answers), each => Assert.Contains(each.First.Problem, each.Second.Problem));
        Assert.All(bad, each => Assert.Contains(each.Problem, model.Predict(each.Row).Problem));
        Assert.Contains("\"attic\" is unknown", answers[^2].Problem ?? answers[^2].Warning);
        Assert.StartsWith("Age", infinite.Problem ?? infinite.Warning);
        Assert.Equal((model.Predict(good).Value!.Value, null), (answers[^1].Value!.Value, answers[^1].Warning));
    }

    [Fact]
    public async Task An_unusable_value_is_refused_before_training_with_its_site_and_row()
    {
        using var table = new DataTable { Columns = { { "Tags", typeof(string[]) } }, Rows = { new object[] { Names } } };
        (Rows Rows, string Cause)[] bad =
        [
            (Rows.From(table.CreateDataReader), "row 1: Tags has the type String[]"),
            (Rows.From(["{\"a\": 1}", "{\"a\": {}}"]), "row 2: a has the type JsonObject"),
            (Rows.From(["{\"a\": 1}", "{\"a\": 1, \"b\": 2}"]), "row 2: either this row or the first lacks \"b\""),
            (Rows.From(["{\"a\": null}", "{\"a\": 1}", "{\"a\": [1]}"]), "row 3: a is a vector"),
            (Rows.From(["{\"a\": [1], \"a0\": 1}"]), "row 1: the vector a needs the column a0"),
            (Rows.From([Visit.Draw(0, 1)[0] with { Bands = [1] }]), "row 1: the vectors in Bands differ in length; expected 3"),
        ];

        await Assert.AllAsync(bad, async each => Assert.StartsWith(
            $"north: {each.Cause}",
            (await Assert.ThrowsAsync<InvalidJobException>(() => TrainAsync(Linear, _ => each.Rows))).Message));
    }

    [Theory]
    [MemberData(nameof(Kinds))]
    public async Task Sites_whose_vectors_differ_in_length_are_named(string kind)
    {
        static Rows Draw(int site) => Rows.From(Visit.Draw(site, 60)
            .Select(row => new { Bands = site == 1 ? [1, .. row.Bands] : row.Bands, row.Age, row.Ward, row.Cost }));

        var error = await Assert.ThrowsAnyAsync<FedActorsException>(() => TrainAsync(Jobs[kind], Draw));

        Assert.Matches("vector Bands has the length 3 at .*, but the length 4 at south", error.Message);
    }

    [Theory]
    [InlineData("linear")]
    [InlineData("trees")]
    public async Task A_model_matches_the_slots_of_a_view_by_name(string kind)
    {
        static IDataView Join(int seed, params string[] slots) => Apply(
            Ml.Transforms.Concatenate("Features", slots).Append(Ml.Transforms.SelectColumns("Features", "Cost")),
            Visit.Draw(seed, 60).Select(row => new { A = row.Bands[0], B = row.Bands[1], C = row.Bands[2], row.Cost }));

        FederatedModel model = await TrainAsync(Jobs[kind], site => Rows.From(Join(site, "A", "C")));

        Assert.Equal(ListValues(model.PredictAll(Join(9, "A", "C"))), ListValues(model.PredictAll(Join(9, "C", "B", "A"))));
        Assert.Contains(
            "needs \"A\", \"C\"", Assert.Throws<InvalidModelException>(() => model.PredictAll(Join(9, "A", "B"))).Message);
    }

    [Theory]
    [InlineData("linear")]
    [InlineData("trees")]
    public async Task The_name_of_a_slot_that_few_people_have_stays_at_the_site(string kind)
    {
        IDataView view = Apply(
            Ml.Transforms.Categorical.OneHotEncoding("Ward").Append(Ml.Transforms.Concatenate("Ward", "Bands", "Ward")),
            Visit.Draw(0, 240).Select((row, at) =>
                new { Person = at / 8, Ward = at < 16 ? "leprosy" : row.Ward, row.Cost, Bands = row.Bands[0] }));
        var federation = new LocalFederation(
            Site.From("north", Rows.From(view)).With("data.csv.group", "Person").With("node.policy.cell-min", 6));
        using var file = new MemoryStream();

        (await federation.RunAsync(Jobs[kind], TestContext.Current.CancellationToken)).Model.Save(file);

        Assert.True(file.ToArray().IndexOf("Ward.ward a"u8) > 0);
        Assert.Equal(-1, file.ToArray().IndexOf("leprosy"u8));
    }

    [Theory]
    [InlineData("linear", false)]
    [InlineData("linear", true)]
    [InlineData("trees", false)]
    [InlineData("trees", true)]
    public async Task Cancellation_ends_the_reading_of_endless_rows(string kind, bool isSimulated)
    {
        using var stop = new CancellationTokenSource();
        IEnumerable<Visit> ReadForEver()
        {
            stop.Cancel();
            while (true)
            {
                Thread.Sleep(1);
                yield return Visit.Draw(0, 1)[0];
            }
        }

        Site site = Site.From("north", ReadForEver());
        IFederation federation = isSimulated ? new SimulatedFederation(site) : new LocalFederation(site);

        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => federation.RunAsync(Jobs[kind], stop.Token));
    }

    private static async Task<FederatedModel> TrainAsync(Job job, Func<int, Rows> draw, int sites = 3)
    {
        var federation = new LocalFederation(Names[..sites].Select((name, site) => Site.From(name, draw(site))))
        {
            Logger = NullLogger.Instance,
        };
        return (await federation.RunAsync(job, TestContext.Current.CancellationToken)).Model;
    }

    private static double[] ListValues(IEnumerable<Prediction> answers) => [.. answers.Select(answer => answer.Value!.Value)];

    private static void RequireSameAnswers(FederatedModel model, Visit[] rows) => Assert.All(
        ListForms(rows), form => Assert.Equal(ListValues(rows.Select(model.Predict)), ListValues(form.Score(model))));

    private static Form[] ListForms(Visit[] rows)
    {
        var table = new DataTable();
        table.Columns.AddRange([.. typeof(Visit).GetProperties().Select(each => new DataColumn(each.Name, each.PropertyType))]);
        Array.ForEach(rows, row => table.Rows.Add([.. ToPairs(row).Values]));
        JsonElement json = JsonSerializer.SerializeToElement(rows, Web);
        IDataView[] views =
        [
            Ml.Data.LoadFromEnumerable(rows), Ml.Data.LoadFromEnumerable(rows.Select(row => new Annotated(row))),
            Apply(Ml.Transforms.Categorical.OneHotEncoding("Ward"), rows),
            Apply(Ml.Transforms.Conversion.MapValueToKey("Ward"), rows),
        ];
        return
        [
            Form.Create(rows),
            Form.Create([.. rows.Select(row => new Annotated(row))]),
            Form.Create([.. rows.Select(row => new
            {
                Bands0 = row.Bands[0], Bands1 = row.Bands[1], Bands2 = row.Bands[2], row.Age, row.Dose, row.Ward, row.Smoker,
                row.Arrived, row.Stay, row.Cost,
            })]),
            Form.Create([.. rows.Select((row, at) => at % 2 == 0 ? ToPairs(row) : ToPairs(row).Reverse().ToDictionary())]),
            Form.Create([.. rows.Select(row => JsonSerializer.Serialize(row, Web))]),
            Form.Create([.. JsonArray.Create(json)!]),
            Form.Create(json.Deserialize<Dictionary<string, JsonElement>[]>()!),
            Form.Create(table.Select()),
            new(Rows.From(json), model => model.PredictAll(json), IsList: true),
            new(Rows.From(table), model => model.PredictAll(table), IsList: true),
            .. views.Select(view => new Form(Rows.From(view), model => model.PredictAll(view), IsList: true)),
            Form.Create(rows.Select(row => (object)row)),
            Form.Create(rows.Select(row => new Dictionary<string, object?>(ToPairs(row)) { ["Bands"] = row.Bands.AsMemory() })),
            Form.Create(ReuseRecord(table)),
            new(Rows.From(table.CreateDataReader), model => model.PredictAll(table.CreateDataReader()), IsList: false),
        ];
    }

    private static IEnumerable<IDataRecord> ReuseRecord(DataTable table)
    {
        using DataTableReader reader = table.CreateDataReader();
        while (reader.Read())
        {
            yield return reader;
        }
    }

    private static Dictionary<string, object?> ToPairs(Visit row) =>
        typeof(Visit).GetProperties().ToDictionary(each => each.Name, each => each.GetValue(row));

    private static IDataView Apply<TRow>(IEstimator<ITransformer> step, IEnumerable<TRow> rows)
        where TRow : class
    {
        IDataView view = Ml.Data.LoadFromEnumerable(rows);
        return step.Fit(view).Transform(view);
    }

    private sealed record Form(Rows Rows, Func<FederatedModel, IReadOnlyList<Prediction>> Score, bool IsList)
    {
        public static Form Create<TRow>(IEnumerable<TRow> rows) =>
            new(Rows.From(rows), model => model.PredictAll(rows), rows is IReadOnlyList<TRow>);
    }

    private sealed class Annotated(Visit row)
    {
        public VBuffer<float> Bands => new(3, row.Bands);

        [ColumnName("Age")]
        public int Years => row.Age;

        public double Dose => row.Dose;

        public ReadOnlyMemory<char> Ward => row.Ward.AsMemory();

        public bool Smoker => row.Smoker;

        public DateTimeOffset Arrived => row.Arrived;

        public TimeSpan Stay => row.Stay;

        public double Cost => row.Cost;

        [NoColumn]
        public double Secret => row.Cost;
    }
}
