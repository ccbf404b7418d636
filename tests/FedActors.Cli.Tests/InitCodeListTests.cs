using FedActors.Cli.Local;
using FedActors.Cli.Processes;

namespace FedActors.Cli.Tests;

/// <summary>Tests what <c>init</c> and the models make of columns of codes.</summary>
public sealed class InitCodeListTests : IDisposable
{
    private const string Init = "init --to study a=a.csv b=b.csv c=c.csv --label ill";

    private readonly WorkDirectory _directory = new();
    private readonly Random _random = new(1);

    public void Dispose() => _directory.Dispose();

    [Fact]
    public void Evidence_goes_only_into_the_kits_of_sites_whose_codes_recur()
    {
        foreach (string site in (string[])["a", "b", "c", "d"])
        {
            Write(site, 300, _ => WriteCode(_random.Next(30)));
        }

        Write("e", 300, _ => WriteCode(100 + _random.Next(30)));

        Assert.Contains(WriteCode(7), Run($"{Init} --model trees").Output);
        foreach (string site in (string[])["d", "e"])
        {
            new AddedSite(new LocalFederation(_directory["study"]), new InitSite(site, _directory[$"{site}.csv"])).WriteKit(null);
        }

        Assert.DoesNotContain("shared-values", File.ReadAllText(_directory["study/run.conf"]));
        Assert.Equal([true, true, false], "bde".Select(site => File.ReadLines(_directory[$"study/kits/{site}/node.conf"])
            .Last(line => line.Contains("shared-values")).Contains(WriteCode(7))));
    }

    [Fact]
    public void A_withheld_column_that_predicts_the_label_is_one_warning()
    {
        foreach (string site in (string[])["a", "b", "c"])
        {
            Write(site, 300, isIll => $"P{(2 * _random.Next(15)) + (isIll ? 1 : 0):00000}");
        }

        CliOutcome init = Run($"{Init} --model trees");

        Assert.Single(init.Errors.Split('\n'), line => line.Contains("\"code\" explains 90 %"));
        Assert.Single(init.Output.Split('\n'), line => line.Contains("P000"));
        Assert.Matches("code: 30 frequent values, such as \"P000.*they explain 90 % of ill", init.Output);
    }

    [Theory]
    [InlineData("trees")]
    [InlineData("auto\nmodel.candidates = [linear]")]
    [InlineData("logistic")]
    public void The_rare_codes_of_a_long_list_are_one_level_that_differs_from_missing(string kind)
    {
        int rare = 100;
        string DrawHealthy() => _random.Next(2) == 0 ? "" : WriteCode(_random.Next(10));
        Write("all", 3000, isIll => isIll ? WriteCode(rare++) : DrawHealthy());
        File.WriteAllText(_directory["run.conf"], $"model.kind = {kind}\n"
            + "data { source = csv, centres = 3, csv { file = all.csv, label = ill, categorical = [code] } }\n");
        File.WriteAllText(_directory["new.csv"], $"age,code\n50,never seen\n50,{WriteCode(3)}\n50,\n");

        Run("run run.conf --out out");
        Run("predict --model out/model.safetensors --data new.csv --to answers.csv");

        string[][] answers = [.. File.ReadLines(_directory["answers.csv"]).Select(line => line.Split(','))];
        string[] classes = [.. answers.Skip(1).Select(row => row.First(cell => cell is "yes" or "no"))];
        Assert.Equal(["yes", "no"], classes.Take(2));

        // A regression fills a missing value with the most frequent level.
        Assert.True(kind == "logistic" || classes[2] == "no");
        Assert.DoesNotContain(WriteCode(100), File.ReadAllText(_directory["out/model.safetensors"]));
    }

    private static string WriteCode(int number) => $"{(char)('A' + (number % 26))}{number / 26 % 100:00}.{number % 7}";

    private void Write(string site, int rows, Func<bool, string> code) => File.WriteAllLines(_directory[$"{site}.csv"],
    [
        "age,code,ill",
        .. Enumerable.Range(0, rows).Select(_ => _random.Next(2) == 0)
            .Select(isIll => $"{_random.Next(20, 90)},{code(isIll)},{(isIll ? "yes" : "no")}"),
    ]);

    private CliOutcome Run(string command)
    {
        CliOutcome outcome = CliProcess.Run(_directory.Path, command.Split(' '));
        Assert.True(outcome.Code == 0, outcome.Output + outcome.Errors);
        return outcome;
    }
}
