namespace FedActors.Data.Examples;

/// <summary>How many bits of each colour a model's images keep.</summary>
internal enum ImageDepth
{
    Full,

    /// <summary>The highest eight, on which the models of releases up to 0.9.0 were trained.</summary>
    HighByte,
}
