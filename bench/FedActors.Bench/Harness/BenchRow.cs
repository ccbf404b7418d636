using System.Globalization;
using System.Text.Json.Serialization;

namespace FedActors.Bench.Harness;

internal sealed record BenchRow
{
    public required string Benchmark { get; init; }

    /// <summary>Whether the row measures FedActors, a limit of the machine or an alternative implementation.</summary>
    public required BenchRole Role { get; init; }

    public required string What { get; init; }

    /// <summary>The measured value, or null if it could not be measured. In that case the note gives the reason.</summary>
    public double? Value { get; init; }

    public required string Unit { get; init; }

    /// <summary>The target, if higher values are better.</summary>
    public double? AtLeast { get; init; }

    /// <summary>The target, if lower values are better.</summary>
    public double? AtMost { get; init; }

    /// <summary>Context that is needed to interpret the value.</summary>
    public string? Note { get; init; }

    /// <summary>Whether a data set or tool is missing. The note says which.</summary>
    public bool Skipped { get; init; }

    public bool? Reached => (AtLeast, AtMost) switch
    {
        (null, null) => null,
        _ => Value >= (AtLeast ?? double.MinValue) && Value <= (AtMost ?? double.MaxValue),
    };

    /// <summary>The row formatted for the console.</summary>
    [JsonIgnore]
    public string Text
    {
        get
        {
            string mark = Reached is null ? "" : $"  mark {FormatMark()}";
            string note = Note is null ? "" : $"  ({Note})";
            return $"{Benchmark,-17} {Role.ToString().ToLowerInvariant(),-6} {What,-52} {FormatValue(),12} {Unit}{mark}{note}";
        }
    }

    public string FormatValue() => Value switch
    {
        { } known => Number(known),
        null when Skipped => "skipped",
        null => "-",
    };

    /// <summary>Returns the mark in words, for the manual.</summary>
    public string FormatTarget() => (AtLeast, AtMost) switch
    {
        ({ } least, { } most) => $"{Bound(least)} to {Bound(most)}",
        ({ } least, null) => $"at least {Bound(least)}",
        (null, { } most) => $"at most {Bound(most)}",
        _ => "",
    };

    private string FormatMark()
    {
        string verdict = Reached == true ? "reached" : "MISSED";
        return (AtLeast, AtMost) switch
        {
            ({ } least, { } most) => $"{Number(least)} to {Number(most)}: {verdict}",
            ({ } least, null) => $">= {Number(least)}: {verdict}",
            (null, { } most) => $"<= {Number(most)}: {verdict}",
            _ => "",
        };
    }

    private static string Bound(double value) => value.ToString("#,0.######", CultureInfo.InvariantCulture);

    /// <summary>Formats a value with three significant digits or all integer digits. A ratio near 1 gets four.</summary>
    private string Number(double value) => Math.Abs(value) switch
    {
        0 => "0",
        _ when double.IsInteger(value) => value.ToString("#,0", CultureInfo.InvariantCulture),
        < 1 => value.ToString("0.000", CultureInfo.InvariantCulture),
        < 2 when Unit == "times" => value.ToString("0.000", CultureInfo.InvariantCulture),
        < 10 => value.ToString("0.00", CultureInfo.InvariantCulture),
        < 100 => value.ToString("0.0", CultureInfo.InvariantCulture),
        _ => value.ToString("#,0", CultureInfo.InvariantCulture),
    };
}
