package io.quorate.spring.internal.bytecode;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.springframework.asm.Label;
import org.springframework.asm.MethodVisitor;
import org.springframework.asm.Opcodes;
import org.springframework.asm.SpringAsmInfo;
import org.springframework.asm.Type;

/**
 * Follows the JVM's operand stack through one method, in one pass. A subclass handles variables and calls, and pushes
 * the values that it wants to recognize later. Each other slot is {@link #UNKNOWN}, and so is a slot that differs
 * between two branches. A {@code long} or a {@code double} takes two slots.
 */
public abstract class OperandStack extends MethodVisitor implements Opcodes {

    public static final Object UNKNOWN = "unknown";

    private final Map<Label, List<Object>> atLabels = new HashMap<>();
    private final List<Object> slots = new ArrayList<>();

    /** Whether the previous instruction can continue with the next one. */
    private boolean fallsThrough = true;

    protected OperandStack() {
        super(SpringAsmInfo.ASM_VERSION);
    }

    /** Called for each instruction that returns or throws. */
    protected abstract void onExit();

    /** Called for each instruction that writes an element of an array. */
    protected void onArrayStore(Object array) {}

    protected final void push(Object value) {
        slots.add(value);
    }

    /** Removes slots, and returns them with the topmost last. Slots below the known part of the stack are unknown. */
    protected final List<Object> pop(int count) {
        slots.addAll(0, Collections.nCopies(Math.max(0, count - slots.size()), UNKNOWN));
        List<Object> top = slots.subList(slots.size() - count, slots.size());
        List<Object> removed = List.copyOf(top);
        top.clear();
        return removed;
    }

    /** Removes some slots, and then adds unknown ones. */
    protected final void replace(int removed, int added) {
        pop(removed);
        slots.addAll(Collections.nCopies(added, UNKNOWN));
    }

    @Override
    public final void visitInsn(int opcode) {
        if (opcode >= DUP && opcode <= DUP2_X2) {
            List<Object> copied = pop((opcode - DUP) / 3 + 1);
            List<Object> skipped = pop((opcode - DUP) % 3);
            List.of(copied, skipped, copied).forEach(slots::addAll);
        } else if (opcode == SWAP) {
            List.of(pop(1), pop(1)).forEach(slots::addAll);
        } else if ((opcode >= IRETURN && opcode <= RETURN) || opcode == ATHROW) {
            fallsThrough = false;
            onExit();
        } else if (opcode >= IASTORE && opcode <= SASTORE) {
            onArrayStore(pop(-growth(opcode)).get(0));
        } else {
            // The results of these instructions replace numbers and arrays, which are unknown already.
            int growth = growth(opcode);
            replace(Math.max(0, -growth), Math.max(0, growth));
        }
    }

    private static int growth(int opcode) {
        return switch (opcode) {
            case LCONST_0, LCONST_1, DCONST_0, DCONST_1 -> 2;
            case ACONST_NULL, ICONST_M1, ICONST_0, ICONST_1, ICONST_2, ICONST_3, ICONST_4, ICONST_5 -> 1;
            case FCONST_0, FCONST_1, FCONST_2, I2L, I2D, F2L, F2D -> 1;
            case NOP, LALOAD, DALOAD, INEG, LNEG, FNEG, DNEG, I2F, L2D, F2I, D2L, I2B, I2C, I2S, ARRAYLENGTH -> 0;
            case POP2, LADD, DADD, LSUB, DSUB, LMUL, DMUL, LDIV, DDIV, LREM, DREM, LAND, LOR, LXOR -> -2;
            case IASTORE, FASTORE, AASTORE, BASTORE, CASTORE, SASTORE, LCMP, DCMPL, DCMPG -> -3;
            case LASTORE, DASTORE -> -4;
            default -> -1;
        };
    }

    @Override
    public final void visitIntInsn(int opcode, int operand) {
        replace(opcode == NEWARRAY ? 1 : 0, 1);
    }

    @Override
    public final void visitLdcInsn(Object value) {
        replace(0, value instanceof Long || value instanceof Double ? 2 : 1);
    }

    @Override
    public final void visitTypeInsn(int opcode, String type) {
        if (opcode != CHECKCAST) {
            replace(opcode == NEW ? 0 : 1, 1);
        }
    }

    @Override
    public final void visitMultiANewArrayInsn(String descriptor, int dimensions) {
        replace(dimensions, 1);
    }

    @Override
    public void visitFieldInsn(int opcode, String owner, String name, String descriptor) {
        int size = Type.getType(descriptor).getSize();
        int receiver = opcode == GETFIELD || opcode == PUTFIELD ? 1 : 0;
        boolean reads = opcode == GETFIELD || opcode == GETSTATIC;
        replace(reads ? receiver : receiver + size, reads ? size : 0);
    }

    @Override
    public final void visitJumpInsn(int opcode, Label target) {
        if (opcode != GOTO) {
            pop(opcode >= IF_ICMPEQ && opcode <= IF_ACMPNE ? 2 : 1);
        }
        jumpTo(target);
        fallsThrough = opcode != GOTO;
    }

    @Override
    public final void visitTableSwitchInsn(int min, int max, Label otherwise, Label... targets) {
        visitLookupSwitchInsn(otherwise, null, targets);
    }

    @Override
    public final void visitLookupSwitchInsn(Label otherwise, int @Nullable [] keys, Label[] targets) {
        pop(1);
        jumpTo(otherwise);
        List.of(targets).forEach(this::jumpTo);
        fallsThrough = false;
    }

    @Override
    public void visitLabel(Label label) {
        if (fallsThrough) {
            jumpTo(label);
        }
        slots.clear();
        slots.addAll(atLabels.getOrDefault(label, List.of()));
        fallsThrough = true;
    }

    private void jumpTo(Label target) {
        atLabels.merge(target, List.copyOf(slots), OperandStack::common);
    }

    /** Merges two stacks from their tops. */
    private static List<Object> common(List<Object> one, List<Object> other) {
        List<Object> merged = new ArrayList<>();
        for (int depth = Math.min(one.size(), other.size()); depth > 0; depth--) {
            Object value = one.get(one.size() - depth);
            merged.add(value.equals(other.get(other.size() - depth)) ? value : UNKNOWN);
        }
        return merged;
    }
}
