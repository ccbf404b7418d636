using Apache.Arrow.Ipc;
using Apache.Arrow.Types;
using Contracts;
using FedActors.Data.Requests;
using FedActors.Learning.Predictions;
using ParquetSharp;

namespace FedActors.Federation.Tests.Contests;

public sealed class ParquetZoneTests : IDisposable
{
    private const string London = "Europe/London";

    private static readonly TimeZoneInfo Zone = TimeZoneInfo.FindSystemTimeZoneById(London);

    // The clocks go forward at 01:00 on the day after the last.
    private static readonly DateTime[] Hours =
        [.. Enumerable.Range(0, 24 * 29).Select(at => new DateTime(2026, 2, 28).AddHours(at))];

    private readonly TemporaryDirectory _directory = new();

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void A_summer_month_keeps_its_value()
    {
        DateTime[] months = [.. Enumerable.Range(0, 60).Select(at => new DateTime(2020, 1, 1).AddMonths(at))];
        string file = Write(London, months, time => time.Month == 7);

        Prediction[] future = Train("12mo", file).Predict(file)[60..];

        Assert.Equal(12, future.Length);
        Assert.Equal("2025-07-01T00:00:00+01:00", Assert.Single(future, row => row.Scores[0] > 150).Kept[0]);
    }

    [Theory]
    [InlineData(London)]
    [InlineData("Europe/Dublin")]
    public void The_rush_hour_follows_the_clocks_into_summer_time(string zone)
    {
        string file = Write(zone, Hours, time => time.Hour == 8);

        Prediction[] future = Train("24h", file).Predict(file)[Hours.Length..];

        Assert.Equal(["2026-03-29T00:00:00+00:00", "2026-03-29T02:00:00+01:00"], future[..2].Select(row => row.Kept[0]));
        Assert.Equal("2026-03-29T08:00:00+01:00", Assert.Single(future, row => row.Scores[0] > 150).Kept[0]);
    }

    [Fact]
    public void A_study_of_release_0_7_and_its_model_ignore_the_zone()
    {
        (string zoned, string plain) =
            (Write("+08:00", Hours, time => time.Hour == 8), Write("UTC", Hours, time => time.Hour == 8));

        Assert.Equal(
            Train("24h", plain, isOld: true).Predict(plain).Select(row => (row.Kept[0], row.Scores.Sum())),
            Train("24h", zoned, isOld: true).Predict(zoned).Select(row => (row.Kept[0], row.Scores.Sum())));
        Assert.EndsWith("T16:00:00+08:00", Train("24h", zoned).Predict(zoned)[^24..].MaxBy(row => row.Scores[0])!.Kept[0]);
    }

    [Fact]
    public void An_unknown_zone_is_named() => Assert.Contains(
        "Mars/Olympus",
        Assert.Throws<DataRequestException>(() => Train("24h", Write("Mars/Olympus", Hours, _ => false))).Message);

    private static ContestTrial.Trained Train(string horizon, string file, bool isOld = false) =>
        new ContestTrial(
            $"data {{ regression = true, time-column = t }}, model {{ horizon = {horizon}, candidates = [linear] }}", file)
        {
            IsMasked = false, CellMin = 1, LacksLocalCalendar = isOld,
        }.Run();

    /// <summary>Writes the instants that London's clocks show as these times, and states a zone as pandas does.</summary>
    private string Write(string zone, DateTime[] times, Func<DateTime, bool> isPeak)
    {
        using var schema = new MemoryStream();
        Apache.Arrow.Field field = new("t", new TimestampType(Apache.Arrow.Types.TimeUnit.Microsecond, zone), nullable: false);
        using var writer = new ArrowStreamWriter(schema, new Apache.Arrow.Schema([field], metadata: null), leaveOpen: true);
        writer.WriteStart();
        string path = _directory[$"{string.Concat(zone.Where(char.IsLetterOrDigit))}.parquet"];
        using var file = new ParquetFileWriter(path, [new Column<DateTime>("t"), new Column<int>("y")],
            keyValueMetadata: new Dictionary<string, string> { ["ARROW:schema"] = Convert.ToBase64String(schema.ToArray()) });
        RowGroupWriter group = file.AppendRowGroup();
        group.NextColumn().LogicalWriter<DateTime>()
            .WriteBatch(Array.ConvertAll(times, time => TimeZoneInfo.ConvertTimeToUtc(time, Zone)));
        group.NextColumn().LogicalWriter<int>()
            .WriteBatch(times.Select((time, at) => (isPeak(time) ? 300 : 100) + (at % 7)).ToArray());
        file.Close();
        return path;
    }
}
