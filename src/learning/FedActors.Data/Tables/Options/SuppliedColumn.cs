namespace FedActors.Data.Tables.Options;

/// <summary>What a program's rows say about a column, beside its cells.</summary>
/// <param name="Slot">Null unless the column is an element of a vector.</param>
/// <param name="HasOffsets">Whether the column has times that are not in UTC, and were written with their offsets.</param>
internal sealed record SuppliedColumn(VectorSlot? Slot, bool HasOffsets);
