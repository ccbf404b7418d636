namespace FedActors.Computations.Agreement;

/// <summary>Orders the columns and classes that a training run's sites have agreed on.</summary>
internal static class SchemaOrder
{
    /// <summary>Numbered classes are ordered by value, as in a study. Two classes keep their order there too.</summary>
    /// <inheritdoc cref="Schema.InOrder"/>
    public static Schema Arrange(Schema merged, FederationOptions run)
    {
        Schema schema = merged.InOrder(run.Data.ColumnOrder);

        // A manual run keeps its digest, and a stated schema or an initial model has given each output its class.
        bool mayReorder = run is { Run.Automatic: not null, Model.From: null } && run.Data.Schema?.Label.IsClass != true;
        return mayReorder && schema is { Picture: null, Label.Classes: { Count: > 2 } classes }
            ? schema with { Label = schema.Label with { Classes = StudyLevels.OrderNumbers(classes) } }
            : schema;
    }
}
