using System.Globalization;
using System.IO.Compression;
using System.Text;
using FedActors.Core.Randomness;
using FedActors.Data.Schemas;
using FedActors.Data.Tables;
using FedActors.Data.Tables.Options;
using FedActors.Learning.Models;
using FedActors.Learning.Predictions;
using FedActors.Learning.Tabular;
using FedActors.Learning.Tests.Datasets;
using static FedActors.Learning.Tests.Tables.ParquetFiles;

namespace FedActors.Learning.Tests.Tables;

/// <summary>One random table, written in every supported format.</summary>
public sealed class EveryFormatTests : IDisposable
{
    private static readonly string[] Names = ["temp", "smoker", "born", "at", "ward", "y"], Wards = ["day care", "icu", "zóna"];
    private static readonly TableOptions Options = new() { Label = "y" };

    private readonly TemporaryDirectory _directory = new();

    public static TheoryData<int> Seeds => [.. Enumerable.Range(1, 12)];

    public void Dispose() => _directory.Dispose();

    [Theory]
    [MemberData(nameof(Seeds))]
    public void Every_format_gives_the_same_examples_and_the_same_predictions(int seed)
    {
        Patient[] patients = Draw(seed);
        float[] expected = [.. patients.SelectMany(row => (float[])
        [
            (float)(row.Temp ?? double.NaN), row.Smoker ? 0 : 1, row.Smoker ? 1 : 0, (float)(row.Born - DateTime.UnixEpoch).TotalDays,
            (float)row.At.ToTimeSpan().TotalDays, .. Wards.Select(ward => ward == row.Ward ? 1f : 0f),
        ])];
        TrainedModel? model = null;
        double[]? scores = null;

        Assert.All(WriteAll(patients), path =>
        {
            Table table = Table.Open(path, Options, isReadNext: seed % 2 == 0);
            Schema schema = SchemaFit.Of(table.Profile, Options);
            TableRows rows = table.ReadRaw(schema);
            Assert.Equal(expected, rows.Examples.Features.ToArray());
            Assert.Equal(patients.Select(row => row.Y == "yes" ? 1 : 0), rows.Examples.Labels.ToArray());

            ModelSpec spec = ModelSpec.SoftmaxRegression(schema.FeatureCount, 2, Initialisation.PyTorch);
            model ??= new TrainedModel(spec, spec.Initialise(3), new ModelCard { Schema = schema });
            Table again = TablePredictor.OpenTable(path, model.Card.Schema!, new TableOptions());
            double[] predicted = [.. new TablePredictor(NetworkModel.Load(model), again, []).Run().SelectMany(row => row.Scores)];
            Assert.Equal(scores ??= ScoresOfExamples(model, table), predicted);
        });
    }

    private static double[] ScoresOfExamples(TrainedModel model, Table table)
    {
        using var scorer = new Scorer(model);
        double[] scores = new double[table.Profile.Rows * 2];
        scorer.Score(table.Read(model.Card.Schema!).Examples.Features.ToArray(), scores);
        return scores;
    }

    /// <summary>Sorted by ward, as the folders of a partitioned table are. The index is that of shuffled rows.</summary>
    private static Patient[] Draw(int seed)
    {
        var random = new SeededRandom((ulong)seed, 0, 0, RandomPurpose.DataGeneration);
        return [.. Enumerable.Range(0, 30 + random.NextInt(220)).Select(row => new Patient(
            (row * 89 % 401) + 2, random.NextInt(8) == 0 ? null : Math.Round(37 + random.NextGaussian(), random.NextInt(5)), random.NextInt(3) == 0,
            new DateTime(1940, 1, 1).AddDays(random.NextInt(25_000)), new TimeOnly(random.NextInt(24), random.NextInt(60), random.NextInt(60)),
            Wards[row % Wards.Length], random.NextInt(2) == 0 ? "no" : "yes")).OrderBy(row => row.Ward, StringComparer.Ordinal)];
    }

    private static string Text(Patient[] patients, string header, Func<Patient, FormattableString> line) =>
        string.Concat([header, "\n", .. patients.Select(row => line(row).ToString(CultureInfo.InvariantCulture) + "\n")]);

    private IEnumerable<string> WriteAll(Patient[] all)
    {
        string plain = Text(all, string.Join(',', Names), row => $"{row.Temp},{row.Smoker},{row.Born:yyyy-MM-dd},{row.At:HH:mm:ss},{row.Ward},{row.Y}");
        byte[] bytes = Encoding.UTF8.GetBytes(plain);
        string workbook = Workbooks.Write(_directory.File("a.xlsx"), "", (Workbooks.Hidden, Workbooks.Row("y", "z")), ("Data", Workbooks.Row([.. Names])
            + string.Concat(all.Select(row => Workbooks.Row(row.Temp, row.Smoker, row.Born, row.At, row.Ward, row.Y, null, null)))));
        string parquet = Parquet("v1.parquet", all);
        foreach ((int number, Patient[] part) in all.Chunk(11).Index())
        {
            Parquet($"parts/part-{number}.parquet", part);
        }

        foreach (IGrouping<string, Patient> ward in all.GroupBy(row => row.Ward))
        {
            Parquet($"hive/ward={Uri.EscapeDataString(ward.Key)}/0.parquet", [.. ward], hasWard: false);
        }

        return
        [
            _directory.Write("plain.csv", plain),
            _directory.Write("utf16.tsv", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(plain.Replace(',', '\t').ReplaceLineEndings("\r\n"))]),
            _directory.Write("german.csv", Encoding.UTF8.GetBytes(Text(all, string.Join(';', Names), row =>
                $"{$"{row.Temp}".Replace('.', ',')};{(row.Smoker ? "WAHR" : "FALSCH")};{row.Born:dd.MM.yyyy};{row.At:HH:mm:ss};{row.Ward};{row.Y}"))),
            _directory.Write("pandas.csv", Text(all, $",{string.Join(',', Names)}", row =>
                $"{row.Index},{row.Temp},{row.Smoker},{row.Born:yyyy-MM-dd},{row.At:HH:mm:ss},{row.Ward},{row.Y}")),
            _directory.Write("r.txt", Text(all, $"\"{string.Join("\" \"", Names)}\"", row =>
                $"\"{row.Index}\" {(object?)row.Temp ?? "NA"} {row.Smoker} {row.Born:yyyy-MM-dd} {row.At:HH:mm:ss} \"{row.Ward}\" \"{row.Y}\"")),
            _directory.Write("a.csv.gz", PackedTableTests.Gzip(bytes)),
            _directory.Write("a.tar.gz", PackedTableTests.Gzip(PackedTableTests.Tar(("a.csv", bytes)))),
            _directory.Write("a.tar", PackedTableTests.Tar(("a.parquet", File.ReadAllBytes(parquet)))),
            Zip(workbook), workbook, parquet, Parquet("v2.parquet", all, hasVersion2Pages: true),
            _directory.File("parts"), _directory.File("hive"),
        ];
    }

    private string Zip(string file)
    {
        using ZipArchive archive = ZipFile.Open($"{file}.zip", ZipArchiveMode.Create);
        archive.CreateEntryFromFile(file, Path.GetFileName(file));
        return $"{file}.zip";
    }

    private string Parquet(string name, Patient[] rows, bool hasVersion2Pages = false, bool hasWard = true) => Write(_directory.File(name),
    [
        Of("temp", rows.Select(row => row.Temp)), Of("smoker", rows.Select(row => (bool?)row.Smoker)),
        hasVersion2Pages ? Of("born", rows.Select(row => row.Born)) : Of("born", rows.Select(row => new ParquetSharp.Date(row.Born))),
        Of("at", rows.Select(row => row.At.ToTimeSpan())), .. hasWard ? new[] { Of("ward", rows.Select(row => row.Ward)) } : [],
        Of("y", rows.Select(row => row.Y)), Of("__index_level_0__", rows.Select(row => row.Index)),
    ], hasVersion2Pages);

    private sealed record Patient(int Index, double? Temp, bool Smoker, DateTime Born, TimeOnly At, string Ward, string Y);
}
