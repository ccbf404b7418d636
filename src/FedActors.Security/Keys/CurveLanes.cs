using System.Runtime.Intrinsics;

namespace FedActors.Security.Keys;

/// <summary>Four P-256 points, one per SIMD lane, in projective coordinates: x = X / Z and y = Y / Z.</summary>
/// <remarks>
/// J. Renes, C. Costello, L. Batina, "Complete addition formulas for prime order elliptic curves", EUROCRYPT 2016, algorithms 4
/// and 6. The formulas hold for every pair of points, so no branches are needed. Unlike in the paper, if a difference a - b
/// would itself be subtracted, b - a is also computed and is added instead.
/// </remarks>
[SkipLocalsInit]
internal struct CurveLanes
{
    private const int DigitBits = 4, Multiples = 1 << DigitBits;

    private static readonly FieldLanes B =
        FieldLanes.Same(Convert.FromHexString("5AC635D8AA3A93E7B3EBBD55769886BC651D06B0CC53B0F63BCE3C3E27D2604B"));

    private FieldLanes _x, _y, _z;

    /// <summary>Computes the ECDH shared secrets of one private key with four public points.</summary>
    public static byte[][] Agree(ReadOnlySpan<byte> secret, Func<int, AgreementPoint> pointOf)
    {
        CurveLanes points;
        points._x = FieldLanes.Each(lane => pointOf(lane).X);
        points._y = FieldLanes.Each(lane => pointOf(lane).Y);
        points._z = FieldLanes.One;
        CurveLanes agreed = points.Times(secret);
        return (agreed._x * agreed._z.Inverse()).ToArrays();
    }

    public static CurveLanes operator +(in CurveLanes p, in CurveLanes q)
    {
        FieldLanes xx = p._x * q._x, yy = p._y * q._y, zz = p._z * q._z;
        FieldLanes xy = ((p._x + p._y) * (q._x + q._y)) - (xx + yy), yz = ((p._y + p._z) * (q._y + q._z)) - (yy + zz);
        FieldLanes crossed = (p._x + p._z) * (q._x + q._z), own = xx + zz, xz = crossed - own, rest = own + (B * zz);
        FieldLanes above = crossed - rest, below = rest - crossed;
        FieldLanes more = yy + above + above + above, less = yy + below + below + below;
        FieldLanes zz3 = zz + zz + zz, t = (B * xz) - (zz3 + xx), t3 = t + t + t, u = xx + xx + xx - zz3;
        CurveLanes sum;
        sum._x = (xy * more) - (yz * t3);
        sum._y = (more * less) + (u * t3);
        sum._z = (yz * less) + (xy * u);
        return sum;
    }

    /// <summary>Multiplies each point by the secret scalar.</summary>
    private readonly CurveLanes Times(ReadOnlySpan<byte> secret)
    {
        Span<CurveLanes> multiples = stackalloc CurveLanes[Multiples];
        multiples[0] = new CurveLanes { _y = FieldLanes.One };
        multiples[1] = this;
        for (int i = 2; i < multiples.Length; i++)
        {
            multiples[i] = multiples[i - 1] + this;
        }

        CurveLanes sum = multiples[0];
        foreach (byte digits in secret)
        {
            sum = sum.Doubled().Doubled().Doubled().Doubled() + Choose(multiples, digits >> DigitBits);
            sum = sum.Doubled().Doubled().Doubled().Doubled() + Choose(multiples, digits & (Multiples - 1));
        }

        return sum;
    }

    private readonly CurveLanes Doubled()
    {
        FieldLanes xx = _x * _x, yy = _y * _y, zz = _z * _z, xy = _x * _y, xz = _x * _z, yz = _y * _z;
        FieldLanes xz2 = xz + xz, yz2 = yz + yz, bzz = B * zz, above = bzz - xz2, below = xz2 - bzz;
        FieldLanes more = yy + above + above + above, less = yy + below + below + below;
        FieldLanes zz3 = zz + zz + zz, t = (B * xz2) - (zz3 + xx), t3 = t + t + t, u = xx + xx + xx - zz3;
        CurveLanes doubled;
        doubled._x = ((xy + xy) * less) - (yz2 * t3);
        doubled._y = (more * less) + (u * t3);
        doubled._z = (yz2 + yz2) * (yy + yy);
        return doubled;
    }

    /// <summary>Constant-time table lookup: reads every entry so that memory addresses do not leak the digit.</summary>
    private static CurveLanes Choose(Span<CurveLanes> multiples, int digit)
    {
        Span<Vector256<ulong>> limbs = MemoryMarshal.Cast<CurveLanes, Vector256<ulong>>(multiples);
        int length = limbs.Length / Multiples;
        CurveLanes chosen = default;
        Span<Vector256<ulong>> target = MemoryMarshal.Cast<CurveLanes, Vector256<ulong>>(new Span<CurveLanes>(ref chosen));
        for (int i = 0; i < Multiples; i++)
        {
            // All bits are set if i equals the digit.
            Vector256<ulong> mask = Vector256.Create((ulong)(((long)(i ^ digit) - 1) >> 63));
            for (int j = 0; j < length; j++)
            {
                target[j] |= limbs[(i * length) + j] & mask;
            }
        }

        return chosen;
    }
}
