using System.Data;

namespace FedActors;

/// <summary>Scores tables that are no <see cref="IEnumerable{T}"/>. Each row gets one prediction, in order.</summary>
public static class TablePredictions
{
    /// <summary>Scores the remaining rows of a reader, and leaves it open.</summary>
    /// <exception cref="InvalidModelException">The reader lacks a column, or the model needs a network.</exception>
    public static IReadOnlyList<Prediction> PredictAll(this FederatedModel model, IDataReader rows) =>
        model.PredictAll(DatabaseRows.Read(rows));

    /// <summary>Scores the rows of a table, except deleted ones.</summary>
    /// <exception cref="InvalidModelException">The table lacks a column, or the model needs a network.</exception>
    public static IReadOnlyList<Prediction> PredictAll(this FederatedModel model, DataTable rows) =>
        model.PredictAll(DatabaseRows.Read(rows));

    /// <summary>Scores a JSON array of objects, or a single object.</summary>
    /// <exception cref="InvalidModelException">The model needs a network.</exception>
    public static IReadOnlyList<Prediction> PredictAll(this FederatedModel model, JsonElement rows) =>
        model.PredictAll(JsonRows.Split(rows));

    /// <summary>Forecasts the series in a reader, as <see cref="FederatedModel.Forecast{TRow}"/> does.</summary>
    public static IReadOnlyList<ForecastStep> Forecast(this FederatedModel model, IDataReader history) =>
        model.Forecast(DatabaseRows.Read(history));

    /// <summary>Forecasts the series in a table, as <see cref="FederatedModel.Forecast{TRow}"/> does.</summary>
    public static IReadOnlyList<ForecastStep> Forecast(this FederatedModel model, DataTable history) =>
        model.Forecast(DatabaseRows.Read(history));

    /// <summary>Forecasts the series in a JSON array, as <see cref="FederatedModel.Forecast{TRow}"/> does.</summary>
    public static IReadOnlyList<ForecastStep> Forecast(this FederatedModel model, JsonElement history) =>
        model.Forecast(JsonRows.Split(history));
}
