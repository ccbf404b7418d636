using Microsoft.ML;

namespace FedActors;

/// <summary>Scores the tables of ML.NET.</summary>
public static class DataViewPredictions
{
    /// <summary>Scores each row, in order. A vector's slots are matched by their names, if the model has those.</summary>
    /// <exception cref="InvalidModelException">The view lacks a column or a slot, or the model needs a network.</exception>
    public static IReadOnlyList<Prediction> PredictAll(this FederatedModel model, IDataView rows) =>
        model.PredictAll(new DataViewRows(rows).Read());

    /// <summary>Forecasts the series in a view, as <see cref="FederatedModel.Forecast{TRow}"/> does.</summary>
    public static IReadOnlyList<ForecastStep> Forecast(this FederatedModel model, IDataView history) =>
        model.Forecast(new DataViewRows(history).Read());
}
