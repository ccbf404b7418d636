using FedActors.Analyses.Models;

namespace FedActors.Serving;

/// <summary>A regression or Cox model that an analysis has fitted.</summary>
internal sealed class FittedEngine(string name, FittedModel model) : ModelEngine(name, model.Schema)
{
    public override IRowScorer<TRow> Bind<TRow>() =>
        new TableScorer<TRow>(Name, model.Schema, (table, kept) => new FittedPredictor(model, table, kept));
}
