namespace FedActors.Configuration.Options;

/// <summary>What a user's code must know about the sites' examples to build its network.</summary>
/// <param name="Classes">0 for regression.</param>
/// <param name="Targets">0 for classification.</param>
/// <param name="Picture">The channels, height and width; null for a table.</param>
internal sealed record InputShape(int Features, int Classes, int Targets, IReadOnlyList<int>? Picture = null)
{
    /// <summary>Tells the user how to do without the sites' agreement.</summary>
    public const string HowToState = "--set data.declared.features=N --set data.declared.classes=N (for images, "
        + "data.declared.picture=[3,32,32] replaces the features)";

    public static InputShape Of(Schema schema) =>
        new(schema.FeatureCount, schema.Label.Classes.Count, schema.Label.IsClass ? 0 : 1, schema.Picture?.ToArray());

    /// <summary>Returns the shape that a run's settings state, or null if they leave it to the sites.</summary>
    public static InputShape? StatedBy(SourceOptions data)
    {
        int classes = data.IsRegression ? 0 : data.Declared.Classes;
        var image = PictureShape.Of(data.Declared.Picture);
        return data.Schema is { IsPart: false } schema && (schema.IsScaled || schema.Label.IsClass || data.IsRegression)
            ? Of(schema)
            : image is null && data.Declared.Features == new DeclaredOptions().Features ? null
            : new(image?.Length ?? data.Declared.Features, classes, classes == 0 ? 1 : 0, image?.ToArray());
    }

    /// <summary>Stored runs contain this text, and seed nodes compare it.</summary>
    public override string ToString() =>
        (Picture is null ? $"{Features} features" : $"images of {InvariantText.Join(" x ", Picture)}")
        + (Classes == 0 ? " and a numeric label" : $" and {Classes} classes");
}
