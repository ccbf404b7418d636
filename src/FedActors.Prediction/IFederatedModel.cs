namespace FedActors;

/// <summary>The model that an application serves. Register it with <c>AddFederatedModel</c>. It is thread-safe.</summary>
/// <typeparam name="TRow">The type of the rows to score.</typeparam>
public interface IFederatedModel<in TRow>
{
    /// <summary>The model that is being served; null until a file that is watched has appeared.</summary>
    FederatedModel? Current { get; }

    /// <summary>Scores one row with the current model.</summary>
    /// <exception cref="InvalidModelException">There is no model yet.</exception>
    Prediction Predict(TRow row);

    /// <summary>Scores many rows, all with the same model.</summary>
    /// <inheritdoc cref="Predict"/>
    IReadOnlyList<Prediction> PredictAll(IEnumerable<TRow> rows);

    /// <inheritdoc cref="FederatedModel.Forecast{TRow}"/>
    IReadOnlyList<ForecastStep> Forecast(IEnumerable<TRow> history) =>
        (Current ?? throw new InvalidModelException("There is no model to serve yet.")).Forecast(history);
}
