namespace RowsByHospital;

/// <summary>Asks a hospital how many rows its table has.</summary>
internal sealed record CountRows;

/// <summary>The reply to <see cref="CountRows"/>.</summary>
internal sealed record RowCount(string Hospital, int Rows);
