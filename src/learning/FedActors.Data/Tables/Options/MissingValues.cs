namespace FedActors.Data.Tables.Options;

/// <summary>How to handle a row with a missing feature.</summary>
internal enum MissingValues
{
    Fill,

    Drop,

    Refuse,
}
