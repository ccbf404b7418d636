namespace FedActors;

/// <summary>The forecast for one future time of one series.</summary>
/// <remarks>A client can deserialise it, and a test can create it.</remarks>
public sealed class ForecastStep
{
    /// <summary>The row's values in <c>model.series</c>, joined by commas; null if the model has none.</summary>
    public string? Series { get; init; }

    /// <summary>The time as <c>fedactors predict</c> writes it, such as 2025-03-01, 2025Q1 or 120.</summary>
    /// <remarks>The cells of several columns are joined by spaces.</remarks>
    public string Time { get => field ?? ""; init; }

    /// <summary>The same time as a date; null if the times are plain numbers, or if the row is unusable.</summary>
    public DateTime? Date { get; init; }

    /// <summary>The value with its intervals, or the class, and any problem.</summary>
    public Prediction Prediction { get => field ??= new(); init; }

    /// <summary>Returns the series, the time and the prediction.</summary>
    public override string ToString() => $"{Series} {Time} {Prediction}".TrimStart();
}
