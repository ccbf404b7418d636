namespace FedActors.Data.Tables.Formats;

internal enum TableFileKind
{
    Text,

    Excel,

    Parquet,
}
