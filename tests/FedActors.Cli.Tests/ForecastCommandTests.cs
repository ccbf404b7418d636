using System.Globalization;
using System.Text.Json;
using FedActors.Cli.Predictions;
using Shared;

namespace FedActors.Cli.Tests;

/// <summary>Three shops forecast next year from the four years of months that their spreadsheets have exported.</summary>
public sealed class ForecastCommandTests(ForecastCommandTests.Shops shops) : IClassFixture<ForecastCommandTests.Shops>
{
    private const string Predict = "predict --model shops/results/shops --data";

    private static readonly double[] Season = [0.7, 0.75, 0.9, 1, 1.05, 1.1, 1.2, 1.1, 0.95, 1, 1.25, 1.7];

    [Fact]
    public void The_printed_command_gives_next_year_with_its_season_an_interval_and_a_chart()
    {
        string printed = shops.Summary.Split("past rows: ")[1].Split('\n')[0].Trim().Split(' ', 2)[1];

        CliOutcome outcome = shops.Run(printed.Replace("TABLE", "north.csv"));

        string[] lines = File.ReadAllLines(shops.Folder["forecast.csv"]);
        Assert.Equal((0, "month,prediction,lower80,upper80,problem"), (outcome.Code, lines[0]));
        Assert.All(lines[^12..].Select(line => line.Split(',')), (cells, month) =>
        {
            double[] shares = [.. cells[1..4].Select(cell => double.Parse(cell, CultureInfo.InvariantCulture) / 900 / Season[month])];
            Assert.Equal(($"2025-{month + 1:00}-01", ""), (cells[0], cells[4]));
            Assert.InRange(shares[0], 0.85, 1.15);
            Assert.InRange(shares[0] - shares[1], 0.005, 0.3);
            Assert.InRange(shares[2] - shares[0], 0.005, 0.3);
        });
        string chart = File.ReadAllText(shops.Folder["forecast.html"]);
        Assert.Contains("History from 2021-01-01 to 2024-12-01. Forecast from 2025-01-01 to 2025-12-01.", chart);
        Assert.Contains("<polyline class=\"range r0\"", chart);
    }

    [Fact]
    public void The_terminal_the_report_and_the_json_have_the_error_by_step()
    {
        // A site gives scores only if it has at least five test rows.
        const string Simulate = "simulate shops --set data.test-share=0.25 --set model.candidates=[linear]";

        string text = shops.Run($"{Simulate} --report report").Output, report = File.ReadAllText(shops.Folder["report/index.html"]);
        JsonElement steps = JsonElement.Parse(shops.Run($"{Simulate} --json").Output)
            .GetProperty("analysis").GetProperty("training").GetProperty("steps");

        Assert.Matches(@"Test RMSE by steps of 1 month ahead\s+Steps +Forecasts +Model +Last value +Last season", text);
        Assert.Contains("role=\"img\" aria-label=\"Test RMSE by steps of 1 month ahead\"", report);
        Assert.Equal(steps.GetArrayLength() + 1, File.ReadAllLines(shops.Folder["report/steps.csv"]).Length);
    }

    [Fact]
    public void A_chart_has_intervals_but_adds_no_columns()
    {
        CliOutcome outcome = shops.Run($"{Predict} south.csv --chart south.html");

        Assert.StartsWith("month,prediction,problem\n", outcome.Output);
        Assert.DoesNotContain("warning", outcome.Errors);
        Assert.Contains("95 % interval", File.ReadAllText(shops.Folder["south.html"]));
    }

    [Fact]
    public void A_new_shop_gets_a_forecast_and_a_problem()
    {
        File.WriteAllText(shops.Folder["new.csv"], "month,sales\n2024-12-01,500\n");

        CliOutcome text = shops.Run($"{Predict} new.csv --interval 80"), json = shops.Run($"{Predict} new.csv --interval 80 --json");

        Assert.Equal((0, 0), (text.Code, json.Code));
        Assert.Matches(@"2025-12-01,[\d.]+,,,.*short", text.Output);
        Assert.Contains("too short for 12 predictions", text.Errors);
        JsonElement last = JsonElement.Parse(json.Output).GetProperty("predictions")[12];
        Assert.Equal(
            [JsonValueKind.Number, JsonValueKind.Null, JsonValueKind.String],
            ((string[])["prediction", "lower80", "problem"]).Select(name => last.GetProperty(name).ValueKind));
    }

    [Fact]
    public void Empty_cells_of_closed_months_are_no_failed_predictions()
    {
        File.WriteAllLines(shops.Folder["closed.csv"], File.ReadLines(shops.Folder["north.csv"])
            .Select(line => line.Contains("-02-01,") ? line[..11] : line));

        CliOutcome outcome = shops.Run($"{Predict} closed.csv");

        Assert.DoesNotContain("2025-02-01", outcome.Output);
        Assert.Contains("closed times", outcome.Errors);
        Assert.DoesNotContain("could not be predicted", outcome.Errors);
    }

    [Fact]
    public void Shares_and_percentages_are_the_same_intervals() =>
        Assert.Equal([0.8, 0.95, 0.999], ForecastOptions.ParseCoverages(["80, 95%", "0.8", "80 %", "99.9", "0.999"]));

    [Theory]
    [InlineData("--interval 0.05", "from 50 to 99.9")]
    [InlineData("--interval 97,5", "from 50 to 99.9")]
    [InlineData("--interval 0.8%", "from 50 to 99.9")]
    [InlineData("--interval 100", "from 50 to 99.9")]
    [InlineData("--chart chart.png", "ends in .html")]
    [InlineData("--chart same.html --to same.html", "another file")]
    public void An_unclear_option_is_refused_before_any_output(string options, string advice)
    {
        CliOutcome outcome = shops.Run($"{Predict} north.csv {options}");

        Assert.Equal((2, ""), (outcome.Code, outcome.Output));
        Assert.Contains(advice, outcome.Errors);
    }

    [Theory]
    [InlineData("year", "--set 'model.series=[region, \"age group\"]' --set 'data.time-column=[year, month]'.")]
    [InlineData("[year,month]", "several series, add --set 'model.series=[region, \"age group\"]'.")]
    [InlineData("period", "--set 'data.time-format=\"%Y.%m\"'.")]
    [InlineData("t --set data.derive.t=\"year*month\"", "a person. Name the columns")]
    public void Init_refuses_an_unusable_time_with_its_answer(string time, string answer)
    {
        string[] lines = [.. Enumerable.Range(0, 4 * 36)
            .Select(row => (Row: row, Year: 2020 + (row / 48), Month: 1 + (row / 4 % 12)))
            .Select(at => $"{at.Year},{at.Month},{at.Year}.{at.Month},{"ab"[at.Row % 2]},{"xy"[at.Row / 2 % 2]},{at.Row % 101}")
            .Prepend("year,month,period,region,age group,visits")];
        Array.ForEach(["a.csv", "b.csv", "c.csv"], file => File.WriteAllLines(shops.Folder[file], lines));

        CliOutcome outcome = shops.Run("init --to visits a=a.csv b=b.csv c=c.csv --label visits --horizon 3mo "
            + $"--set data.time-column={time}");

        Assert.Equal(2, outcome.Code);
        Assert.Contains(answer, outcome.Errors);
    }

    [Fact]
    public void Init_names_the_files_whose_rows_are_spaced_differently()
    {
        File.WriteAllLines(shops.Folder["weekly.csv"], Enumerable.Range(0, 200)
            .Select(week => $"{new DateOnly(2021, 1, 4).AddDays(7 * week):O},{100 + (week % 52)}").Prepend("month,sales"));

        CliOutcome outcome = shops.Run("init --to spaced a=weekly.csv b=south.csv c=east.csv --label sales --horizon 3mo "
            + "--set data.time-column=month");

        Assert.Equal(2, outcome.Code);
        Assert.Matches("7 days in .*weekly.csv; .* in .*south.csv and .*east.csv", outcome.Errors);
    }

    public sealed class Shops : IDisposable
    {
        public Shops()
        {
            var random = new Random(1);
            foreach ((string shop, int level) in new[] { ("north", 900), ("south", 2400), ("east", 400) })
            {
                File.WriteAllLines(Folder[$"{shop}.csv"], Enumerable.Range(0, 48).Select(month =>
                    $"{new DateOnly(2021, 1, 1).AddMonths(month):O},{level * Season[month % 12] * random.Next(93, 108) / 100:0}")
                    .Prepend("month,sales"));
            }

            CliOutcome created = Run("init --to shops north=north.csv south=south.csv east=east.csv --label sales --horizon 12mo "
                + $"--set data.time-column=month --port {FreePorts.Take()}");
            CliOutcome trained = Run("up shops --exit-when-run-ends --no-browser");
            Assert.True(trained.Code == 0, created.Errors + trained.Output + trained.Errors);
            Summary = trained.Output;
        }

        internal WorkDirectory Folder { get; } = new();

        internal string Summary { get; }

        public void Dispose() => Folder.Dispose();

        internal CliOutcome Run(string command) => CliProcess.Run(Folder.Path, command.Split(' '));
    }
}
