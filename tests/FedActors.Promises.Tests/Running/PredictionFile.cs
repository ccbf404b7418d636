using System.Globalization;
using Microsoft.VisualBasic.FileIO;

namespace FedActors.Promises.Tests.Running;

/// <summary>What <c>fedactors predict</c> prints and writes for a problem's fresh rows.</summary>
internal sealed class PredictionFile
{
    private readonly Problem _problem;
    private readonly string[][] _lines;

    public PredictionFile(Kind kind, string model, Problem problem, params string[] options)
    {
        Row[] rows = problem.Forecast is null ? problem.Fresh : ForecastKind.ListInput(problem);
        (string input, string output) = (Scratch.Write(problem, rows), Scratch.CreatePath("predictions.csv"));
        Command command =
            Command.Run(["predict", "--model", model, "--data", input, "--to", output, .. kind.ListCodeOptions(), .. options]);
        command.RequireSuccess(Reason.Refused);

        string[][] lines = [.. ReadLines(output)];
        (_problem, Header, Messages) = (problem, lines[0], (command.Output + command.Errors).Split('\n'));
        _lines = [.. lines.Skip(1).Take(rows.Length).TakeLast(problem.Fresh.Length)];
        if (problem.HasImages)
        {
            Dictionary<string, string[]> byFile = _lines.ToDictionary(line => Path.GetFileNameWithoutExtension(line[0]));
            _lines = [.. rows.Select(row => byFile[row.Pseudonym])];
        }
    }

    public string[] Header { get; }

    public string[] Messages { get; }

    public double[][] Predictions => Read(_problem.Classes.Select(name => $"P({name})").DefaultIfEmpty("prediction"));

    public double[][] Read(IEnumerable<string> columns)
    {
        int[] places = [.. columns.Select(column => Array.IndexOf(Header, column))];
        return [.. _lines.Select(
            line => Array.ConvertAll(places, place => double.Parse(line[place], CultureInfo.InvariantCulture)))];
    }

    private static IEnumerable<string[]> ReadLines(string path)
    {
        using var parser = new TextFieldParser(path) { Delimiters = [","] };
        while (parser.ReadFields() is { } fields)
        {
            yield return fields;
        }
    }
}
