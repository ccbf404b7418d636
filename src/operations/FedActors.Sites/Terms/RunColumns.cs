namespace FedActors.Sites.Terms;

/// <summary>A run's table schema and model.</summary>
/// <param name="Schema">The schema; null if columns are matched by position.</param>
/// <param name="Model">The run's model section; null if the run was created by another release.</param>
internal sealed record RunColumns(Schema? Schema = null, ModelTerms? Model = null)
{
    /// <summary>The digest of the run's code; null if it names none.</summary>
    public string? Code { get; init; }

    /// <summary>The run's <c>model.settings</c> as JSON text; null for a built-in model.</summary>
    public string? Settings { get; init; }

    /// <summary>The model's <see cref="SplitRecord"/>; null if it has none.</summary>
    public string? Split { get; init; }

    /// <inheritdoc cref="ModelCard.Privacy"/>
    public string? Privacy { get; init; }

    /// <summary>The words that the schema has gained during training, which the models of earlier rounds lack.</summary>
    public IReadOnlyList<AddedWord>? Added { get; init; }

    /// <summary>The table of columns that the sites have agreed on; null if they have described none.</summary>
    public ColumnTable? Table { get; init; }
}
