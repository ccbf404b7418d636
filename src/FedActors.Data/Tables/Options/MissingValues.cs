namespace FedActors.Data.Tables.Options;

/// <summary>What becomes of a row in which a feature is missing.</summary>
internal enum MissingValues
{
    Fill,

    Drop,

    Refuse,
}
