using System.Numerics;
using System.Text.Unicode;
using ParquetSharp;
using Encoding = System.Text.Encoding;

namespace FedActors.Data.Tables.Formats;

/// <summary>
/// Converts values of Parquet's physical and logical types to the text that would represent them in a CSV file.
/// </summary>
internal static unsafe class ParquetTypes
{
    private const int JulianDayOfEpoch = 2_440_588, BinaryBytesShown = 32;
    private const double TicksPerNanosecond = 0.01;

    /// <summary>
    /// Returns the function that opens a column, or null if the column's type, such as a geometry, cannot be represented as a
    /// cell.
    /// </summary>
    /// <param name="durationTicks">
    /// The number of ticks per unit if Arrow's metadata declares the column as a duration; otherwise null.
    /// </param>
    public static Func<ColumnReader, ParquetColumn>? Find(ColumnDescriptor column, double? durationTicks)
    {
        using LogicalType type = column.LogicalType;
        (short level, int length, int scale) = (column.MaxDefinitionLevel, column.TypeLength, (type as DecimalLogicalType)?.Scale ?? 0);
        double ticks = TicksOf((type as TimeLogicalType)?.TimeUnit ?? (type as TimestampLogicalType)?.TimeUnit);
        Func<ColumnReader, ParquetColumn> As<T>(Func<T, string> textOf)
            where T : unmanaged => reader => new ParquetColumn<T>((ColumnReader<T>)reader, level, textOf);

        return (column.PhysicalType, type) switch
        {
            (PhysicalType.Boolean, _) => As<bool>(value => TypedText.Of(value)),
            (PhysicalType.Float, _) => As<float>(value => TypedText.Of(value)),
            (PhysicalType.Double, _) => As<double>(value => TypedText.Of(value)),
            (PhysicalType.Int32, DateLogicalType) => As<int>(days => Moment(days, TimeSpan.TicksPerDay)),
            (PhysicalType.Int32, TimeLogicalType) => As<int>(value => TypedText.Of(new TimeSpan((long)(value * ticks)))),
            (PhysicalType.Int32, DecimalLogicalType) => As<int>(value => Decimal(value, scale)),
            (PhysicalType.Int32, IntLogicalType { IsSigned: false }) => As<int>(value => TypedText.Of((uint)value)),
            (PhysicalType.Int32, _) => As<int>(value => TypedText.Of(value)),
            (PhysicalType.Int64, TimestampLogicalType) => As<long>(value => Moment(value, ticks)),
            (PhysicalType.Int64, TimeLogicalType) => As<long>(value => TypedText.Of(new TimeSpan((long)(value * ticks)))),
            (PhysicalType.Int64, DecimalLogicalType) => As<long>(value => Decimal(value, scale)),
            (PhysicalType.Int64, IntLogicalType { IsSigned: false }) => As<long>(value => TypedText.Of((ulong)value)),
            (PhysicalType.Int64, _) when durationTicks is { } unit => As<long>(value => TypedText.Of(new TimeSpan((long)(value * unit)))),
            (PhysicalType.Int64, _) => As<long>(value => TypedText.Of(value)),
            (PhysicalType.Int96, _) => As<Int96>(LegacyMoment),
            (PhysicalType.ByteArray, DecimalLogicalType) => As<ByteArray>(value => Decimal(Bytes(value.Pointer, value.Length), scale)),
            (PhysicalType.ByteArray, StringLogicalType or EnumLogicalType or JsonLogicalType) =>
                As<ByteArray>(value => Text(Bytes(value.Pointer, value.Length))),
            (PhysicalType.ByteArray, NoneLogicalType) => As<ByteArray>(value => Binary(Bytes(value.Pointer, value.Length))),
            (PhysicalType.FixedLenByteArray, DecimalLogicalType) =>
                As<FixedLenByteArray>(value => Decimal(Bytes(value.Pointer, length), scale)),
            (PhysicalType.FixedLenByteArray, UuidLogicalType) =>
                As<FixedLenByteArray>(value => new Guid(Bytes(value.Pointer, length), bigEndian: true).ToString()),
            (PhysicalType.FixedLenByteArray, Float16LogicalType) =>
                As<FixedLenByteArray>(value => TypedText.Of((float)BitConverter.ToHalf(Bytes(value.Pointer, length)))),
            (PhysicalType.FixedLenByteArray, NoneLogicalType) => As<FixedLenByteArray>(value => Binary(Bytes(value.Pointer, length))),
            _ => null,
        };
    }

    private static double TicksOf(TimeUnit? unit) => unit switch
    {
        TimeUnit.Millis => TimeSpan.TicksPerMillisecond,
        TimeUnit.Micros => TimeSpan.TicksPerMicrosecond,
        _ => TicksPerNanosecond,
    };

    private static ReadOnlySpan<byte> Bytes(nint start, int length) => new((void*)start, length);

    /// <summary>A date outside the years 1 to 9999, such as PostgreSQL's infinity, is treated as missing.</summary>
    private static string Moment(long count, double ticksPerUnit)
    {
        Int128 ticks = DateTime.UnixEpoch.Ticks + (ticksPerUnit < 1 ? count / 100 : (Int128)count * (long)ticksPerUnit);
        return ticks < 0 || ticks > DateTime.MaxValue.Ticks ? "" : TypedText.Of(new DateTime((long)ticks));
    }

    /// <summary>
    /// Converts an INT96 timestamp, which Spark and Impala write as the nanoseconds since midnight followed by the Julian day.
    /// </summary>
    private static string LegacyMoment(Int96 value)
    {
        long microseconds = (((long)value.B << 32) | (uint)value.A) / 1000;
        return Moment(((value.C - (long)JulianDayOfEpoch) * TimeSpan.MicrosecondsPerDay) + microseconds, TimeSpan.TicksPerMicrosecond);
    }

    private static string Decimal(ReadOnlySpan<byte> unscaled, int scale) => Decimal(new BigInteger(unscaled, isBigEndian: true), scale);

    private static string Decimal(BigInteger unscaled, int scale)
    {
        string digits = BigInteger.Abs(unscaled).ToString(NumberFormatInfo.InvariantInfo).PadLeft(scale + 1, '0');
        return TypedText.Unambiguous((unscaled.Sign < 0 ? "-" : "") + (scale == 0 ? digits : digits.Insert(digits.Length - scale, ".")));
    }

    private static string Text(ReadOnlySpan<byte> bytes) => bytes.Length <= TableLimits.LineCharactersMax
        ? Encoding.UTF8.GetString(bytes).Trim()
        : throw new InvalidDataException($"a cell is longer than {TableLimits.LineCharactersMax:#,0} bytes.");

    /// <summary>
    /// Converts a binary value to text. Older writers store strings as plain binary, so valid UTF-8 is decoded. Other values
    /// need not be readable; they only have to remain distinguishable from each other.
    /// </summary>
    private static string Binary(ReadOnlySpan<byte> bytes) => Utf8.IsValid(bytes) ? Text(bytes)
        : $"0x{Convert.ToHexStringLower(bytes.Length <= BinaryBytesShown ? bytes : SHA256.HashData(bytes))}";
}
