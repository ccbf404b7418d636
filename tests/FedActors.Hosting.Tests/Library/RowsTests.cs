using System.ComponentModel.DataAnnotations.Schema;
using System.Data;
using Microsoft.ML;
using Microsoft.ML.Data;

namespace FedActors.Hosting.Tests.Library;

public sealed class RowsTests : LibraryTest
{
    private static readonly Job Costs = Job.Glm("Cost ~ Age + Smoker + Ward", GlmFamily.Gaussian);

    [Theory]
    [InlineData(ModelType.Linear)]
    [InlineData(ModelType.Trees)]
    public async Task Objects_give_the_model_of_their_file(ModelType model)
    {
        Job job = Job.Classify("Outcome", model) with { Rounds = 4 };
        Site[] files =
            [.. Patient.Hospitals.Select(
                (name, seed) => Site.FromFile(name, Patient.WriteCsv(PathOf($"{name}.csv"), Patient.Draw(seed))))];

        Assert.Equal((await RunAsync(job, files)).Model.Digest, (await RunAsync(job)).Model.Digest);
    }

    [Fact]
    public async Task Objects_a_reader_and_a_data_view_agree_on_their_columns()
    {
        using var table = new DataTable { Columns = { { "cost", typeof(decimal) }, { "AGE", typeof(long) }, "smoker", "ward" } };
        Patient.Draw(1).ForEach(row => table.Rows.Add(row.Cost, row.Age, row.Smoker ? "yes" : "no", $"{row.Ward}"));

        RunResult mixed = await RunAsync(
            Costs, Site.From("north", Patient.Draw(0)), Site.From("south", Rows.From(table.CreateDataReader)),
            Site.From("east", Rows.From(new PatientView(Patient.Draw(2)))));

        Assert.Equal(ListEstimates(await RunAsync(Costs)), ListEstimates(mixed));

        static double[] ListEstimates(RunResult result) =>
            [.. result.Analyses[0].Terms!.Select(term => Math.Round(term.Estimate!.Value, 6))];
    }

    [Fact]
    public async Task An_array_in_a_reader_is_trained_on_and_served_if_its_length_fits()
    {
        using var table = new DataTable { Columns = { { "Wear", typeof(double) }, { "Bands", typeof(double[]) } } };
        var random = new Random(1);
        table.Rows.Add(0, null);
        foreach (double band in Enumerable.Range(0, 200).Select(_ => random.NextDouble()))
        {
            table.Rows.Add((10 * band) + (random.NextDouble() / 10), new[] { random.NextDouble(), band });
        }

        Task<RunResult> TrainAsync() => RunAsync(Job.Regress("Wear"), Site.From("north", Rows.From(table.CreateDataReader)));
        FederatedModel model = (await TrainAsync()).Model;
        table.Rows.Add(0, new double[3]);

        Assert.InRange(model.Predict(new { Bands = new List<double> { 0.1, 0.8 } }).Value!.Value, 7.5, 8.5);
        Assert.StartsWith("Bands has the length 1", model.Predict(new { Bands = new double[1] }).Problem);
        Assert.Contains("Bands differ in length", (await Assert.ThrowsAnyAsync<FedActorsException>(TrainAsync)).Message);
    }

    [Fact]
    public async Task Vectors_whose_slots_differ_between_sites_are_refused()
    {
        static Site Create(string name, params string[] slots) =>
            Site.From(name, Rows.From(new PatientView(Patient.Draw(0), slots)));

        var error = await Assert.ThrowsAsync<InvalidJobException>(
            () => RunAsync(Job.Regress("Cost"), Create("north", "a", "b"), Create("south", "b", "a")));

        Assert.Contains("The vector Scan has the slots", error.Message);
    }

    [Fact]
    public async Task Attributes_rename_and_hide_members()
    {
        Annotated[] rows = [.. Patient.Draw(0).Select(row => new Annotated { Years = row.Age, Outcome = row.Outcome })];

        RunResult result = await RunAsync(Mortality, Site.From("north", rows));

        Assert.Equal(["age at admission"], result.Model.Columns);
        Assert.NotNull(result.Model.Predict(new { AgeAtAdmission = 70 }).Class);
    }

    [Fact]
    public void Every_unsupported_member_is_named()
    {
        var rows = new[] { new { Age = 1, Visits = new List<int>(), Home = new Uri("https://example.org"), age = 2 } };

        var error = Assert.Throws<InvalidJobException>(() => Site.From("north", rows));

        Assert.Collection(
            error.Causes, cause => Assert.Contains("Visits", cause), cause => Assert.Contains("Home", cause),
            cause => Assert.Contains("same column", cause));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_exception_of_the_rows_reaches_the_caller_with_its_stack(bool isSimulated)
    {
        static Patient Break(Patient row) => throw new TimeoutException("the database is away");
        IFederation federation = Create(isSimulated, Site.From("north", Patient.Draw(0).Select(Break)));

        var error = await Assert.ThrowsAsync<TimeoutException>(() => federation.RunAsync(Mortality, Cancellation));

        Assert.Contains(nameof(Break), error.StackTrace);
    }

    [Fact]
    public async Task A_site_without_rows_is_named() => Assert.StartsWith(
        "south: there are no rows",
        (await Assert.ThrowsAsync<RunFailedException>(
            () => RunAsync(Mortality, Site.From("north", Patient.Draw(0)), Site.From("south", Array.Empty<Patient>())))).Message);

    private sealed class Annotated
    {
        [Column("age at admission")]
        public int Years { get; init; }

        public required string Outcome { get; init; }

        [NotMapped]
        public List<string> Notes { get; } = [];
    }

    internal sealed class PatientView : IDataView
    {
        private readonly List<Patient> _rows;

        public PatientView(List<Patient> rows, string[]? slots = null)
        {
            var notes = new DataViewSchema.Annotations.Builder();
            notes.Add("SlotNames", new VectorDataViewType(TextDataViewType.Instance, 2),
                (ref VBuffer<ReadOnlyMemory<char>> names) =>
                names = new(2, [.. (slots ?? ["", ""]).Select(slot => slot.AsMemory())]));
            var columns = new DataViewSchema.Builder();
            columns.AddColumn("Cost", NumberDataViewType.Double);
            columns.AddColumn("Age", NumberDataViewType.Single);
            columns.AddColumn("Smoker", BooleanDataViewType.Instance);
            columns.AddColumn("Ward", TextDataViewType.Instance);
            columns.AddColumn("Scan", new VectorDataViewType(NumberDataViewType.Single, 2), notes.ToAnnotations());
            (_rows, Schema) = (rows, columns.ToSchema());
        }

        public bool CanShuffle => false;

        public DataViewSchema Schema { get; }

        public long? GetRowCount() => _rows.Count;

        public DataViewRowCursor GetRowCursor(IEnumerable<DataViewSchema.Column> columnsNeeded, Random? rand = null) =>
            new Cursor(this);

        public DataViewRowCursor[] GetRowCursorSet(
            IEnumerable<DataViewSchema.Column> columnsNeeded, int n, Random? rand = null) =>
            [new Cursor(this)];

        private sealed class Cursor(PatientView view) : DataViewRowCursor
        {
            private int _position = -1;

            public override long Position => _position;

            public override long Batch => 0;

            public override DataViewSchema Schema => view.Schema;

            public override bool MoveNext() => ++_position < view._rows.Count;

            public override bool IsColumnActive(DataViewSchema.Column column) => true;

            public override ValueGetter<DataViewRowId> GetIdGetter() => (ref id) => id = new((ulong)_position, 0);

            public override ValueGetter<TValue> GetGetter<TValue>(DataViewSchema.Column column) => (ref value) =>
            {
                Patient row = view._rows[_position];
                object[] cells =
                    [row.Cost, (float)row.Age, row.Smoker, $"{row.Ward}".AsMemory(), new VBuffer<float>(2, [1, row.Age])];
                value = (TValue)cells[column.Index];
            };
        }
    }
}
